/** Producers spell the same JSON differently. Python writes `{"name": "M\u00fcller"}` for `{"name":"Müller"}`. */

const ESCAPE = /\\(?:u([\da-fA-F]{4})|(["\\/bfnrt]))/g
const CONTROLS: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }

function unescapeJson(text: string): string {
  return text.replace(ESCAPE, (_, code?: string, letter = '') =>
    code === undefined ? (CONTROLS[letter] ?? letter) : String.fromCharCode(Number.parseInt(code, 16)),
  )
}

/** Tests a text as it is written, and then with JSON's escapes resolved. */
export function someSpelling(text: string, test: (text: string) => boolean): boolean {
  return test(text) || (text.includes('\\') && test(unescapeJson(text)))
}

/** Returns a test for JSON that differs from `wanted` only in its spaces and escapes. A JSON string also equals its content. */
export function matchJson(wanted: string): (text: string) => boolean {
  const forms = [normalize(wanted), JSON.stringify(wanted)]
  return (text) => text === wanted || (/^\s*["[{]/.test(text) && forms.includes(normalize(text)))
}

function normalize(json: string): string {
  return json.replace(/"([^"\\]*(?:\\.[^"\\]*)*)("?)|\s+/g, (token, content?: string, end?: string) => {
    if (content === undefined) return ''
    return end && content.includes('\\') ? JSON.stringify(unescapeJson(content)) : token
  })
}
