package org.asaman.formats.deflate;

import java.util.Arrays;

/// Chooses the code lengths for symbols. Many choices are equally short; this one is zlib's.
///
/// The symbols are the first nodes, and the inner nodes follow them.
final class HuffmanTree {
  /// A node's key is its weight, and below these bits its height. The lower tree wins a tie.
  private static final int HEIGHT_BITS = 8;

  private static final int HEIGHT = (1 << HEIGHT_BITS) - 1;

  private final int symbols;
  private final int[] keys;
  private final int[] parents;

  /// The nodes without a parent, from index 1 on.
  private final int[] heap;

  private int heapSize;

  /// The nodes in the order in which they got a parent: the lightest first.
  private final int[] joined;

  private int joinedSize;

  private HuffmanTree(int symbols) {
    this.symbols = symbols;
    this.keys = new int[2 * symbols];
    this.parents = new int[2 * symbols];
    this.heap = new int[symbols + 1];
    this.joined = new int[2 * symbols];
  }

  /// A code for symbols that occur so often, with at most `longest` bits for each.
  static HuffmanCode code(int[] counts, int longest) {
    HuffmanTree tree = new HuffmanTree(counts.length);
    tree.addLeaves(counts);
    tree.join();
    return new HuffmanCode(tree.lengths(longest));
  }

  /// Some readers need two codes, even if fewer symbols occur.
  private void addLeaves(int[] counts) {
    int last = -1;
    for (int symbol = 0; symbol < symbols; symbol++) {
      if (counts[symbol] > 0) {
        addLeaf(symbol, counts[symbol]);
        last = symbol;
      }
    }
    while (heapSize < 2) {
      addLeaf(last < 2 ? ++last : 0, 1);
    }
    for (int place = heapSize / 2; place >= 1; place--) {
      sink(heap[place], place);
    }
  }

  private void addLeaf(int symbol, int weight) {
    keys[symbol] = weight << HEIGHT_BITS;
    heap[++heapSize] = symbol;
  }

  private void join() {
    for (int parent = symbols; heapSize > 1; parent++) {
      int first = heap[1];
      sink(heap[heapSize--], 1);
      int second = heap[1];
      int height = Math.max(keys[first] & HEIGHT, keys[second] & HEIGHT) + 1;
      keys[parent] = (keys[first] & ~HEIGHT) + (keys[second] & ~HEIGHT) + height;
      parents[first] = parent;
      parents[second] = parent;
      joined[joinedSize++] = first;
      joined[joinedSize++] = second;
      sink(parent, 1);
    }
  }

  /// Puts a node into the heap, at or below a place.
  private void sink(int node, int top) {
    int key = keys[node];
    int place = top;
    for (int child = 2 * place; child <= heapSize; child = 2 * place) {
      if (child < heapSize && keys[heap[child + 1]] <= keys[heap[child]]) {
        child++;
      }
      if (key <= keys[heap[child]]) {
        break;
      }
      heap[place] = heap[child];
      place = child;
    }
    heap[place] = node;
  }

  private int[] lengths(int longest) {
    int[] depths = new int[2 * symbols];
    int[] leaves = new int[longest + 1];
    int tooDeep = 0;
    for (int i = joinedSize - 1; i >= 0; i--) {
      int node = joined[i];
      int depth = depths[parents[node]] + 1;
      tooDeep += depth > longest ? 1 : 0;
      depths[node] = Math.min(depth, longest);
      leaves[depths[node]] += node < symbols ? 1 : 0;
    }
    if (tooDeep == 0) {
      return Arrays.copyOf(depths, symbols);
    }
    for (; tooDeep > 0; tooDeep -= 2) {
      makeRoom(leaves, longest);
    }
    // The lightest symbols get the longest codes.
    int[] lengths = new int[symbols];
    int length = longest;
    for (int i = 0; i < joinedSize; i++) {
      if (joined[i] < symbols) {
        while (leaves[length] == 0) {
          length--;
        }
        leaves[length]--;
        lengths[joined[i]] = length;
      }
    }
    return lengths;
  }

  /// Moves the deepest leaf that can go one level down, and gives it one of the last level as a
  /// sibling.
  private static void makeRoom(int[] leaves, int longest) {
    int depth = longest - 1;
    while (leaves[depth] == 0) {
      depth--;
    }
    leaves[depth]--;
    leaves[depth + 1] += 2;
    leaves[longest]--;
  }
}
