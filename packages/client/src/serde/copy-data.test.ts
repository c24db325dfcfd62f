import { expect, it } from 'vitest'
import { copyBytes, copyData } from './copy-data.ts'

it('copies nested data', () => {
  const create = () => ({ at: new Date(1), lines: [{ hash: Buffer.from('a') }], counts: new Map([['a', [1]]]) })
  const value = create()
  const copy = copyData(value)
  value.at.setTime(2)
  value.lines[0]!.hash.fill(0)
  value.counts.get('a')!.pop()
  expect(copy).toStrictEqual(create())
})

it('keeps class instances, hidden and inherited properties, and cycles readable', () => {
  const value = {
    url: new URL('https://example.com/'),
    hidden: Object.defineProperty({} as { id: number }, 'id', { value: 7 }),
    child: Object.create({ id: 8 }) as { id: number },
    owners: [] as unknown[],
  }
  value.owners.push(value)
  const { url, hidden, child, owners } = copyData(value) as typeof value
  expect([url.host, hidden.id, child.id, owners.length]).toEqual(['example.com', 7, 8, 1])
})

it('copies a large buffer again only after it has changed', () => {
  const bytes = Buffer.alloc(10_000)
  const first = copyBytes(bytes)
  expect(copyBytes(bytes)).toBe(first)
  expect([copyBytes(bytes.fill(1))[0], first[0]]).toEqual([1, 0])
})
