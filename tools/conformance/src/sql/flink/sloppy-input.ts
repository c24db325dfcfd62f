/** Generates recordings/flink-text/input.jsonl: well-formed and odd strings, and random edits of them. */
import { createHash } from 'node:crypto'
import type { TextRecord } from './cases.ts'

const NUMBERS =
  '0|7|-12|+5|007|1.5|-0.5|.5|5.|.|-|1.5E10|1e3|12.345|999999.999|1,5|0x1F|1d|2f|7L|2147483648|9223372036854775808|NaN|Infinity|-Infinity'
const WORDS = '| |n/a|null|NULL|true|TRUE|false|t|yes|N|1|yesterday'
const TIMES =
  '2024-03-09|2024-3-9|2024-02-30|2024-13-01|2024-03|2024|20240309|2024/03/09|12:34:56|12:34|1:2:3|12:34:56.789|24:00:00|23:59:60|' +
  '2024-03-09 12:34:56|2024-03-09 12:34:56.789|2024-03-09 12:34:56.7|2024-03-09 12:34|2024-03-09 12|2024-3-9 1:2:3|2024-02-30 12:34:56|2024-03-09 24:00:00|' +
  '2024-03-09T12:34:56|2024-03-09T12:34|2024-03-09T12:34:56.789Z|2024-03-09 12:34:56Z|2024-03-09T12:34:56+02:00|1709987696000'
const JSON_VALUES =
  '7 -0 1.5 -1.9 1.50 1e3 1E-2 12.345 2147483648 1e10 9223372036854775808 1709987696000 true false null [] [1,"2","x",null] {} {"a":1.50} {"a":"x"} {"A":2}'
const JSON_RECORDS = [
  '[{"id":-1,"v":1},{"id":-2,"v":"x"}]',
  '[]',
  '7',
  'null',
  '',
  '{"id":-3,',
  '{"id":-4,"V":1}',
  '{"id":-5,"v":1,"v":2}',
  '{"id":-6} x',
]
const CSV_LINES = ['-1', '-2,1,2', '-3,"7"', '-4,"a""b"', ' -5 ,1', '-6, "7"', 'x,1', '-7,1\r\n', '-8,"7']
const EDITS_EACH = 3

export function generateSloppyInput(seed: string): TextRecord[] {
  const edit = (text: string, round: number) => {
    const [where, kind, which] = createHash('sha256').update(`${seed} ${round} ${text}`).digest()
    const at = where! % (text.length + 1)
    return (
      text.slice(0, at) + (kind! % 3 === 0 ? '' : ' 019-+.:x'[which! % 9]) + text.slice(kind! % 3 === 1 ? at : at + 1)
    )
  }
  const variants = [NUMBERS, WORDS, TIMES]
    .flatMap((list) => list.split('|'))
    .flatMap((text) => [text, ` ${text} `, ...Array.from({ length: EDITS_EACH }, (_, round) => edit(text, round))])
  const texts = [...new Set(variants)]
  const toJson = (values: string[]) => values.map((value, id) => `{"id":${id},"v":${value}}`)
  const topics = {
    texts: toJson(texts.map((text) => JSON.stringify(text))),
    json: [...toJson(JSON_VALUES.split(' ')), ...JSON_RECORDS],
    csv: [...texts.map((text, id) => `${id},${text}`), ...CSV_LINES],
  }
  return Object.entries(topics).flatMap(([topic, values]) => values.map((value) => ({ topic, key: null, value })))
}
