package org.asaman.formats.deflate;

import java.util.Arrays;

/// Deflates one piece of a stream (RFC 1951), to exactly the bytes that JZlib 1.1.5 writes at level
/// 6. These bytes are part of the canonical form, so every limit here is fixed for good.
///
/// One thread at a time may use it. It keeps its tables for the next piece.
public final class PieceDeflater {
  /// The bytes before a piece that it can refer to.
  public static final int WINDOW = Matches.WINDOW;

  /// A match of this length is taken without a look at the next position.
  private static final int TAKEN = 16;

  private final Matches matches = new Matches();
  private final Block block = new Block();

  /// Returns the deflated piece. Unless it is the last one, it ends with an empty stored block.
  ///
  /// @param window the [#WINDOW] bytes before the piece; empty for the first piece
  public byte[] deflate(byte[] window, byte[] piece, boolean last) {
    int end = window.length + piece.length;
    byte[] text = Arrays.copyOf(window, end + Matches.PADDING);
    System.arraycopy(piece, 0, text, window.length, piece.length);
    matches.index(text, window.length, end);
    Run run = new Run(text, window.length, end);
    while (run.fillBlock()) {
      run.writeBlock(false);
    }
    run.writeBlock(last);
    if (!last) {
      Block.writeStored(text, 0, 0, false, run.out);
    }
    return run.out.toBytes();
  }

  /// Turns one piece into symbols. A match waits for one step, because the next position may have a
  /// longer one.
  private final class Run {
    private final byte[] text;
    private final int end;
    private final BitOutput out;

    /// The first byte of the block, and the first that is in no block.
    private int blockStart;

    private int done;

    /// The position that is searched next: [#done], or the one after it.
    private int position;

    /// The match at [#done], if that position was searched.
    private int waiting;

    /// Where JZlib's buffer would start. It finds no match in what it has dropped.
    private int kept;

    Run(byte[] text, int start, int end) {
      this.text = text;
      this.end = end;
      this.out = new BitOutput((end - start) / 3);
      this.blockStart = start;
      this.done = start;
      this.position = start;
    }

    /// Adds symbols, and returns whether the block became full before the text ended.
    boolean fillBlock() {
      while (true) {
        if (position - kept >= WINDOW + Matches.FARTHEST
            && Math.min(end, kept + 2 * WINDOW) - position < Matches.AHEAD) {
          kept += WINDOW;
        }
        if (position == end) {
          if (done < end) {
            block.addLiteral(text[done++] & 0xff);
          }
          return false;
        }
        if (step()) {
          return true;
        }
      }
    }

    private boolean step() {
      int length = Matches.length(waiting);
      int longer = length < TAKEN ? matches.longest(position, length, kept) : 0;
      int bytes = position - blockStart;
      if (length > 0 && longer == 0) {
        block.addMatch(length, Matches.distance(waiting));
        done += length;
        position = done;
        waiting = 0;
        return block.isFull(bytes);
      }
      waiting = longer;
      if (done == position++) {
        return false;
      }
      block.addLiteral(text[done++] & 0xff);
      return block.isFull(bytes);
    }

    void writeBlock(boolean last) {
      block.write(text, blockStart, done, last, out);
      blockStart = done;
    }
  }
}
