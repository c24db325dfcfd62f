import { createJsonSamples } from '@ottla/java-compat/testing'
import { SeededRandom } from '@ottla/platform/simulated'
import { compactOf, elementsOf, membersOf } from '@ottla/record-io'
import { expect, it } from 'vitest'
import { memberText } from '../records/encoding.ts'
import { findRecordSpans } from './record-spans.ts'

const names = ['"key"', '"value"', '"value"', '"v\\u0061lue"', '"values"', '"kex"', '"records"']
const pieces = ['a', 'u', '/', ' ', 'é', '}', ']', '{', ',', ':', '\\"', '\\\\', '\\n', '\\/', '\\u0041']

function randomBody(random: SeededRandom): string {
  const pick = <T>(choices: readonly T[]) => choices[random.integer(choices.length)]!
  const some = (create: () => string) => Array.from({ length: random.integer(4) }, create)
  const pad = (text: string) => (random.chance(0.1) ? pick([` ${text}`, `${text}\r\n`, `\t${text} `]) : text)
  const object = (depth: number) => pad(`{${pad(some(() => `${pad(pick(names))}:${value(depth + 1)}`).join())}}`)
  const value = (depth: number): string => {
    if (depth < 3 && random.chance(0.4)) return random.chance(0.5) ? object(depth) : `[${some(() => value(depth + 1))}]`
    return pad(random.chance(0.3) ? pick(['null', 'true', '-1.50e3']) : `"${some(() => pick(pieces)).join('')}"`)
  }
  const records = `${pick(['"records"', '"r\\u0065cords"'])}:${pad(`[${some(() => object(0))}]`)}`
  return pad(`{${pick(names)}:${value(0)},${pad(records)}${pick(['', `,"other":${value(0)}`])}}`)
}

it('finds the same keys and values as splitting the body level by level', () => {
  let compactCount = 0
  for (let seed = 0; seed < 1000; seed++) {
    const body = Buffer.from(randomBody(new SeededRandom(seed)))
    const text = body.toString('latin1')
    const expected = elementsOf(memberText(membersOf(text), 'records')!).flatMap((record) =>
      ['key', 'value'].map((part) => memberText(membersOf(record), part)),
    )
    const spans = findRecordSpans(body).flatMap(({ key, value }) => [key, value])
    expect(
      spans.map((span) => span && text.slice(span.start, span.end)),
      text,
    ).toEqual(expected)
    const compact = expected.filter((_, index) => spans[index]?.isCompact) as string[]
    expect(compact.map(compactOf), text).toEqual(compact)
    compactCount += compact.length
  }
  expect(compactCount).toBeGreaterThan(300)
})

it('finds every value that JSON.parse accepts, at any depth', () => {
  const texts = createJsonSamples(1000).flatMap(({ text, value }) => (value === undefined ? [] : [text]))
  texts.unshift('['.repeat(600_000) + ']'.repeat(600_000))
  const body = Buffer.from(`{"records":[${texts.map((text) => `{"value":${text}}`)}]}`)
  const found = findRecordSpans(body).map(({ value }) => body.toString('utf8', value!.start, value!.end))
  expect(found).toEqual(texts.map((text) => text.trim()))
})
