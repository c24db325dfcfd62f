/**
 * Matches the password in `scheme://user:password@host`. The match extends to the last `@`, because people leave `@`
 * and `/` unescaped, but not into the next URL of a list. Digits before a slash are treated as a port. An escape
 * sequence is matched whole, so masked JSON stays valid.
 */
const USER_INFO = /(:\/\/[^\s:/"[]*:)(?!\d+\/)(?:(?!:\/\/)(?:\\.|[^\s"\\])){1,4096}@/g
/** A password with spaces, which the URL parser accepts. It must not start like a port, or the prose after a URL would be masked. */
const SPACED_USER_INFO = /(:\/\/[^\s:/"[]+:)(?![\d\s[])(?:(?!:\/\/)[^\n"\\@]){1,128}@/g
/**
 * Matches `user:password@host:port` without a scheme. The port is required, to distinguish this from a principal such
 * as `User:ann@EXAMPLE.COM`.
 */
const BARE_USER_INFO = /(?<=^|[\s"'=,])([\w.%-]{1,128}:)[^\s"'\\,/]{1,256}@(?=[\w.-]{1,253}:\d)/g
const QUERY_SECRET =
  /([?&;][\w.-]{0,32}(?:password|pwd|secret|token|api[_-]?key|sig|signature)=)(?:\\[^nrt]|[^\s"'\\&;,]){1,4096}/gi

/**
 * Replaces the passwords of all URLs in a text, and secrets in their queries, with `[redacted]`. The URLs need not be valid.
 *
 * @example
 * maskUrlPasswords('https://shop:s3cret@registry:8081') // 'https://shop:[redacted]@registry:8081'
 */
export function maskUrlPasswords(text: string): string {
  const masked = text.includes('@') ? text.replace(BARE_USER_INFO, '$1[redacted]@') : text
  if (!masked.includes('://')) return masked
  return masked
    .replace(SPACED_USER_INFO, '$1[redacted]@')
    .replace(USER_INFO, '$1[redacted]@')
    .replace(QUERY_SECRET, '$1[redacted]')
}
