/// Turns bytes into text with [TextDecoder], and matches text against wildcards with
/// [WildcardMatcher].
package org.asaman.formats.text;
