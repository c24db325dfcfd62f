import { expect, it } from 'vitest'
import { messageOf } from './message.ts'

it('returns an array for a repeated header, and accepts any header name', () => {
  const headers = [
    { key: 'a', value: new Uint8Array([1]) },
    { key: '__proto__', value: new Uint8Array([2]) },
    { key: 'a', value: new Uint8Array([3]) },
    { key: 'none', value: null },
  ]
  const place = { topic: 't', partition: 0, offset: 5, timestampMs: 7, timestampType: 'create' } as const
  const message = messageOf({ ...place, key: null, value: Buffer.from('v'), headers })
  expect(message).toMatchObject({ key: null, value: Buffer.from('v'), offset: '5', timestamp: '7', attributes: 0 })
  expect(Object.entries(message.headers!)).toEqual([
    ['a', [Buffer.from([1]), Buffer.from([3])]],
    ['__proto__', Buffer.from([2])],
    ['none', null],
  ])
})
