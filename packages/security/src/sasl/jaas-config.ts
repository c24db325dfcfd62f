import { SecurityConfigError } from '../security-config-error.ts'

export interface JaasLogin {
  /** The Java class that logs in, with its package. */
  readonly loginModule: string
  readonly options: ReadonlyMap<string, string>
}

/**
 * Parses a Java client's `sasl.jaas.config`:
 *
 * ```
 * login  := class flag option* ';'    flag: required, requisite, sufficient, optional
 * option := name '=' value            value: "double-quoted", 'single-quoted', or a bare word
 * ```
 *
 * Java's comments and string escapes are supported. Errors never quote option values, which include passwords.
 */
export function parseJaasConfig(text: string): JaasLogin {
  const tokens = tokensOf(text, LOGIN_TOKEN)
  const login = takeLogin(tokens)
  if (tokens.length > 0) throw unreadable('expected only one login module')
  return login
}

/** Reads a JAAS file: sections of the form `name { login* };`. Returns the logins by section. */
export function parseJaasFile(text: string): Map<string, JaasLogin[]> {
  const tokens = tokensOf(text, FILE_TOKEN)
  const sections = new Map<string, JaasLogin[]>()
  while (tokens.length > 0) {
    const [name, brace] = tokens.splice(0, 2)
    if (brace?.text !== '{') throw unreadable('expected a section name followed by {')
    const logins: JaasLogin[] = []
    while (tokens.length > 0 && tokens[0]!.text !== '}') logins.push(takeLogin(tokens))
    const [, semicolon] = tokens.splice(0, 2)
    if (semicolon?.text !== ';') throw unreadable('expected }; at the end of a section')
    sections.set(name!.text, logins)
  }
  return sections
}

/** Removes one login from the front of `tokens`. */
function takeLogin(tokens: Token[]): JaasLogin {
  const [loginModule, flag] = tokens.splice(0, 2)
  if (loginModule === undefined || loginModule.isQuoted || !/^[\w.$]+$/.test(loginModule.text)) {
    throw unreadable('expected the class of a login module first')
  }
  if (!/^(required|requisite|sufficient|optional)$/i.test(flag?.text ?? '')) {
    throw unreadable(`expected "required" after ${loginModule.text}`)
  }
  const options = new Map<string, string>()
  for (let index = 0; ; index += 3) {
    const [name, equals, value] = tokens.slice(index, index + 3)
    if (name === undefined) throw unreadable('expected a semicolon at the end')
    if (!name.isQuoted && name.text === ';') {
      tokens.splice(0, index + 1)
      return { loginModule: loginModule.text, options }
    }
    const isValue = value !== undefined && (value.isQuoted || !/^[;=]$/.test(value.text))
    if (equals?.isQuoted !== false || equals.text !== '=' || !isValue)
      throw unreadable('expected options of the form name="value"')
    options.set(name.text, value.text)
  }
}

interface Token {
  readonly text: string
  readonly isQuoted: boolean
}

const LOGIN_TOKEN = /\s+|\/\/[^\n]*|\/\*.*?\*\/|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([;=])|([^\s;="']+)/sy
/** In a JAAS file, braces are also tokens. */
const FILE_TOKEN = /\s+|\/\/[^\n]*|\/\*.*?\*\/|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([;={}])|([^\s;={}"']+)/sy

function tokensOf(text: string, syntax: RegExp): Token[] {
  const tokens: Token[] = []
  const pattern = new RegExp(syntax)
  while (pattern.lastIndex < text.length) {
    const match = pattern.exec(text)
    if (match === null) throw unreadable('a quote is not closed')
    const [, double, single, sign, word] = match
    const quoted = double ?? single
    if (quoted !== undefined) tokens.push({ text: unescaped(quoted), isQuoted: true })
    else if (sign !== undefined || word !== undefined) tokens.push({ text: (sign ?? word)!, isQuoted: false })
  }
  return tokens
}

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', f: '\f', b: '\b' }

function unescaped(text: string): string {
  return text.replace(/\\([0-7]{1,3}|.)/gs, (_escape, code: string) =>
    /^[0-7]/.test(code) ? String.fromCharCode(Number.parseInt(code, 8)) : (escapes[code] ?? code),
  )
}

function unreadable(rule: string): SecurityConfigError {
  return new SecurityConfigError(`sasl.jaas.config cannot be read: ${rule}`)
}
