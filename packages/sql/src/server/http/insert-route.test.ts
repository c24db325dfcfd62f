// @ts-nocheck

import { PassThrough } from 'node:stream'
import { expect, test, vi } from 'vitest'
import { createStubContext, settle } from '../../testing/stub-context.ts'
import { ServiceError } from '../service-error.ts'
import { insertRoute } from './insert-route.ts'

function open() {
  const context = createStubContext()
  const body = new PassThrough()
  const raw = Object.assign(new PassThrough(), {
    req: { socket: {} },
    flushHeaders() {},
    writeHead: () => Object.assign(raw, { headersSent: true }),
  })
  const openInserter = vi.fn(() => ({
    insertJson: (lines) => ({ insertedCount: 0, failure: lines[0] && { error: new ServiceError('tooLarge', 'x') } }),
  }))
  const ending = insertRoute.handle({
    ...context,
    service: { openInserter },
    request: { raw: body, headers: { accept: 'application/json' } },
    reply: { raw },
    bodyBytesMax: 100,
  })
  return { clock: context.clock, body, raw, openInserter, ending }
}

test('a client has 30 seconds to name its target', async () => {
  const { clock, body, raw, ending } = open()
  clock.advance(29_999)
  expect(raw.destroyed).toBe(false)
  clock.advance(1)
  expect(raw.destroyed).toBe(true)
  body.destroy(new Error('closed'))
  await ending
})

test.each([
  ['', []],
  ['{}\n', [{ status: 'error', error_code: 41300, message: 'x', seq: 0 }]],
])('the status is sent at once, and the rows %j may come much later', async (rows, results) => {
  const { clock, body, raw, openInserter, ending } = open()
  body.write('{"target":"S","properties":{"a":1}}\n')
  await settle()
  expect(raw.headersSent).toBe(true)
  expect(openInserter).toHaveBeenCalledWith('S', { properties: [['a', '1']] }, undefined)
  clock.advance(60_000)
  body.end(rows)
  await ending
  expect(JSON.parse(raw.read())).toEqual(results)
})

test.each(['', '{"target":1}'])('rejects the body %j', async (text) => {
  const { clock, body, ending } = open()
  body.end(text)
  await expect(ending).rejects.toMatchObject({ kind: 'badRequest' })
  expect(clock.timers.size).toBe(0)
})
