const SECRET_NAME =
  /pass(word|wd|phrase)|[._](pwd|pass)$|secret|token|credential|jaas|user\.info|(?<!field\.event)[._]key(\.id)?$|(api|access|private).?key|keyfile|authorization|header(?!\.converter)/i
/**
 * Matches credentials in a setting's value, as in `://user:password@`, Oracle's `thin:user/password@` and `?token=`.
 * The bounded repetitions keep the matching time linear.
 */
const LOGIN =
  /:\/\/[^/@:\s]*:([^/@\s]*|[^@\s]{0,256})@|:(thin|oci):[^@\s]{1,256}@|(password|pwd|secret|token)\w{0,32}\s{0,8}=|(key|sig|signature)=/i

/** Whether a setting's name or value suggests that it contains a password or another secret. */
export function isSecretSetting(name: string, value = ''): boolean {
  return SECRET_NAME.test(name) || LOGIN.test(value)
}
