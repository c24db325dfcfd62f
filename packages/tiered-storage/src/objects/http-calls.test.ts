import { Readable } from 'node:stream'
import { NodeClock } from '@ottla/platform/node'
import { expect, it } from 'vitest'
import { download } from './http-calls.ts'

const CONTENT = new TextEncoder().encode('{"version":"1","compression":false}')

async function* cut(isSilent: boolean) {
  yield CONTENT.subarray(0, 10)
  if (!isSilent) throw new Error('socket hang up')
}

function downloadFrom(bodies: (AsyncIterable<Uint8Array> | Uint8Array[])[]): Promise<Uint8Array> {
  const request = async () => ({ body: Readable.from(bodies.shift()!), declaredBytes: CONTENT.length })
  return download({ clock: new NodeClock(), key: 'manifest', range: undefined }, new AbortController().signal, request)
}

it('downloads again if the body fails or ends early, and gives up after three attempts', async () => {
  expect(await downloadFrom([cut(false), cut(true), [CONTENT]])).toEqual(CONTENT)
  await expect(downloadFrom([cut(true), cut(true), cut(true)])).rejects.toThrow('ended after 10 of 35 bytes')
})
