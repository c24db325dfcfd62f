/** Replays REST requests whose recorded responses are JSON shapes, with type names in place of values. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { BrokerProcess, ottla } from '@ottla/rig'
import { readLines, Tally } from './recording.ts'
import { send, start } from './replay-rest.ts'
import type { RestLine } from './rest-answer.ts'

type ShapeLine = RestLine & { readonly case: string; readonly contentType?: string }

const ATTEMPTS = 100
const PAUSE_MS = 100

export async function replayShapes(file: string, tell: (line: string) => void): Promise<boolean> {
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const tally = new Tally(tell)
  try {
    await using worker = await start(broker.bootstrap, 'shapes')
    writeFileSync(join(broker.folder, 'in.txt'), 'one\ntwo\n')
    for (const recorded of readLines<ShapeLine>(file)) {
      const line = JSON.parse(JSON.stringify(recorded).replace(/"(\w+\.txt)"/g, `"${broker.folder}/$1"`)) as ShapeLine
      const { status, difference } = await replay(line, worker.url)
      if (line.status === 500 && [400, 404].includes(status))
        tally.excuse('on purpose: an invalid request is a 400 or 404, not a 500')
      else if (/\.value\.value is null/.test(difference ?? ''))
        tally.excuse('known: validate gives null for converters and versions that are not set')
      else tally.add(`${line.request} (${line.case})`, difference)
    }
  } finally {
    await broker.dispose()
  }
  return tally.close(file)
}

/** Replays a request. Reads are retried until the worker reaches the recorded state. */
async function replay(line: ShapeLine, url: string): Promise<{ status: number; difference: string | undefined }> {
  const isRead = line.request.startsWith('GET')
  for (let attempt = 1; ; attempt += 1) {
    if (!isRead || attempt > 1) await delay(PAUSE_MS)
    const requestHeaders = { 'content-type': line.contentType ?? '' }
    const { status, response } = await send({ ...line, requestHeaders }, url)
    const difference =
      status === line.status ? misfit(response, line.response, 'the response') : `status ${status}, not ${line.status}`
    if (difference === undefined || !isRead || attempt === ATTEMPTS) return { status, difference }
  }
}

/**
 * Describes how a value differs from a shape, or returns undefined if it matches. A shape is a union of type names such
 * as `null|string`, an array of shapes, or an object. A key in braces matches any key.
 */
function misfit(value: unknown, shape: unknown, place: string): string | undefined {
  const wrong = `${place} is ${JSON.stringify(value)}, not ${JSON.stringify(shape)}`.slice(0, 400)
  if (shape === null || typeof shape === 'string')
    return String(shape).split('|').includes(typeNameOf(value)) ? undefined : wrong
  if (typeNameOf(value) !== typeNameOf(shape)) return wrong
  const parts = Object.entries(value as object)
  // The recording merges the JSON structure of all list items and all connectors. A list that has entries in the
  // recording may therefore be empty for one item or connector.
  if (parts.length === 0 && Array.isArray(shape) && /\.\d+\.|\.(status|info)\./.test(place)) return undefined
  const shapes = shape as Readonly<Record<string, unknown>>
  const anyKey = Array.isArray(shape) ? '0' : Object.keys(shapes).find((key) => key.startsWith('{'))
  if (anyKey === undefined ? parts.length !== Object.keys(shapes).length : parts.length > 0 !== anyKey in shapes)
    return wrong
  return parts.map(([key, part]) => misfit(part, shapes[anyKey ?? key] ?? 'absent', `${place}.${key}`)).find(Boolean)
}

function typeNameOf(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'array'
  return Number.isInteger(value) ? 'integer' : typeof value
}
