/** Input for the tests that compare a reader of JSON with `JSON.parse`. */
export interface JsonSample {
  readonly bytes: Buffer
  readonly text: string
  /** The result of `JSON.parse`, or undefined if the text is invalid. */
  readonly value: unknown
}

const NAMES = String.raw`"n" "x" "s" "l" "\u006e" "__proto__" "" "2024" "é\""`.split(' ')
const NUMBERS =
  `0 -0 7 -19.05 1.0 0.10 1e3 -2.5E-7 1e+999 4000000001 999999999999999 12345678901234.5 0.30000000000000004
  9007199254740993 -9223372036854775808 18446744073709551615`.split(/\s+/)
const CHARACTERS = String.raw`a|web shop|Weiß|€|😀|}|]|{|[|,|:|\"|\\|\n|\/|\u00e9|\ud83d\ude00|\ud800|\udc00`.split('|')
/** One character for each byte. The last three are a byte order mark, an encoded surrogate and an overlong quote. */
const DAMAGE = [...'{}[]",:\\/ .-+e019ut\0\n\v\x1f\x7f\xff\xc3', '', '', '\xef\xbb\xbf', '\xed\xa0\x80', '\xc0\xa2']

/**
 * Returns the same samples on every call, of which about half are damaged. Most are objects with the numbers `n` and `x`,
 * the string `s` and the list `l`, so that a reader can learn their layout.
 */
export function createJsonSamples(count: number): JsonSample[] {
  let state = 1
  const draw = (limit: number) => {
    state = (state * 48_271) % 0x7fffffff
    return state % limit
  }
  const pick = <T>(choices: readonly T[]) => choices[draw(choices.length)]!
  const some = (create: () => string) => Array.from({ length: draw(4) }, create)
  const pad = (text: string) => (draw(12) === 0 ? pick([` ${text}`, `${text}\r\n`, `\t${text} `]) : text)
  const number = () => pad(pick([pick(NUMBERS), `${draw(1e9)}`, `${draw(1e4)}.${draw(100)}`]))
  const string = () => pad(`"${some(() => pick(CHARACTERS)).join('')}"`)
  const any = (depth: number): string => {
    if (draw(4) < depth) return pick([number, string, () => pick(['true', 'false', 'null'])])()
    if (draw(2) === 0) return pad(`[${pad(some(() => any(depth + 1)).join())}]`)
    return pad(`{${pad(some(() => `${pad(pick(NAMES))}:${any(depth + 1)}`).join())}}`)
  }
  const extra = () => (draw(5) === 0 ? `,${pick(NAMES)}:${any(2)}` : '')
  const record = () => `{"n":${number()},"x":${number()},"s":${string()},"l":[${some(string)}]${extra()}}`
  return Array.from({ length: count }, (_, index) => {
    const depth = index % 100 === 99 ? draw(150) : 0
    const intact = '{"deep":['.repeat(depth) + (draw(3) === 0 ? any(1) : record()) + ']}'.repeat(depth)
    let latin1 = Buffer.from(intact).toString('latin1')
    while (draw(2) === 0) {
      const at = draw(latin1.length + 1)
      latin1 = latin1.slice(0, at) + pick(DAMAGE) + latin1.slice(at + pick([0, 0, 1, 1, 2, latin1.length]))
    }
    const bytes = Buffer.from(index % 100 === 50 ? `\xef\xbb\xbf${latin1}` : latin1, 'latin1')
    const text = bytes.toString()
    try {
      return { bytes, text, value: JSON.parse(text) }
    } catch {
      return { bytes, text, value: undefined }
    }
  })
}
