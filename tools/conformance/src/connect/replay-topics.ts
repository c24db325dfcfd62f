/**
 * Checks that recorded internal topic records and group requests can be parsed and serialized back to the same bytes.
 */
import { rewriteInternalRecord, rewriteMemberBytes } from '@ottla/connect/testing'
import { differenceOf, readLines, Tally } from './recording.ts'
import type { DeadLetters } from './replay-lifecycle.ts'

interface Line {
  readonly kind: string
  readonly scene: string
  readonly topic: string
  readonly offset: number
  readonly keyHex: string
  readonly valueHex?: string | null
  readonly value: unknown
  readonly headers?: readonly { readonly key: string; readonly value: string }[]
}

const textOf = (hex: string) => Buffer.from(hex, 'hex').toString()

export function replayInternalTopics(file: string, deadLetters: DeadLetters, tell: (line: string) => void): boolean {
  const tally = new Tally(tell)
  for (const [index, line] of readLines<Line>(file).entries()) {
    const [kind] = line.kind.split(',')
    const name = `line ${index + 1} (${line.scene}, ${line.kind})`
    if (kind === 'config' || kind === 'status' || kind === 'offset') {
      const record = recordOf(line)
      tally.add(name, differenceOf(rewriteInternalRecord(kind, record), record))
    } else if (kind === 'JOIN_GROUP' || kind === 'SYNC_GROUP') {
      const recorded = [...JSON.stringify(line).matchAll(/"hex":"(\w+)"/g)].map(([, hex]) => hex!)
      const ours = recorded.map((hex) => Buffer.from(rewriteMemberBytes(kind, Buffer.from(hex, 'hex'))).toString('hex'))
      tally.add(name, differenceOf(ours, recorded))
    } else if (kind === 'dlq') {
      const ours = deadLetters.get(line.topic)?.[line.offset]
      tally.add(
        name,
        differenceOf({ ...ours, headers: headersOf(ours) }, { ...recordOf(line), headers: headersOf(line) }),
      )
    } else tally.excuse(`not compared: ${kind}`)
  }
  return tally.close(file)
}

function recordOf({ keyHex, valueHex, value }: Line) {
  // The recording omits the raw bytes of a value whose stack trace was truncated.
  return { key: textOf(keyHex), value: value === null ? null : valueHex ? textOf(valueHex) : JSON.stringify(value) }
}

/** Normalizes a dead letter's headers, ignoring the wording of errors. */
function headersOf(letter: Pick<Line, 'headers'> | undefined): string[] {
  return (letter?.headers ?? []).map(({ key, value }) => (key.includes('.exception.') ? key : `${key}=${value}`))
}
