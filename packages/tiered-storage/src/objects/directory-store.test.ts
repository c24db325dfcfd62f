// @ts-nocheck

import { DiskError } from '@ottla/platform'
import { expect, it, vi } from 'vitest'
import { testPlatform } from '../testing/test-segments.ts'
import { DirectoryObjectStore } from './directory-store.ts'
import { MemoryObjectStore } from './memory-store.ts'

const failure = (kind, cause) => new DiskError(kind, { operation: 'open', path: '/s', cause })
function setUp() {
  const { disk } = testPlatform()
  return { disk, store: new DirectoryObjectStore(disk, '/s//') }
}

it('syncs an object and its directories, and replaces the remains of an earlier attempt', async () => {
  const { disk, store } = setUp()
  await store.put('a/b/k.partial', new Uint8Array(9))
  await store.put('a/other', new Uint8Array(0))
  const steps = []
  const open = disk.open.bind(disk)
  const note = (target, name) => {
    const call = target[name].bind(target)
    target[name] = (...given) => call(...given).then(() => steps.push(name === 'syncDirectory' ? given[0] : name))
  }
  disk.open = async (...given) => {
    const file = await open(...given)
    for (const name of ['sync', 'close']) note(file, name)
    return file
  }
  for (const name of ['rename', 'syncDirectory']) note(disk, name)
  await store.put('a//b/k', Uint8Array.of(1))
  expect([await store.get('a/b/k'), store.isFileSystem]).toEqual([Uint8Array.of(1), true])
  expect(steps.splice(0)).toEqual(['sync', 'close', 'rename', '/s/a/b', '/s/a', '/s', 'close'])
  await store.put('a/k.partial', new Uint8Array(1))
  steps.length = 0
  await store.delete('a/k')
  expect([steps, await disk.stat('/s/a/k.partial')]).toEqual([['/s/a'], undefined])
})

it.each([
  ['denied', 'denied'],
  ['exists', 'settings'],
  ['not-directory', 'settings'],
  ['io', 'unavailable'],
])('reports the disk error %s as %s', async (diskKind, kind) => {
  const { disk, store } = setUp()
  const cause = failure(diskKind, new Error('why'))
  for (const name of ['open', 'syncDirectory', 'list']) vi.spyOn(disk, name).mockRejectedValue(cause)
  const calls = {
    write: () => store.put('k', new Uint8Array(1)),
    read: () => store.get('k'),
    delete: () => store.delete('k'),
    list: () => store.list('k').next(),
  }
  for (const [verb, call] of Object.entries(calls))
    await expect(call()).rejects.toMatchObject({ kind, cause, message: `cannot ${verb} k: why` })
  expect(disk.open).toHaveBeenCalledTimes(2)
})

it('creates a directory again that a deletion removes, five times at most', async () => {
  const { disk, store } = setUp()
  const open = vi.spyOn(disk, 'open').mockRejectedValueOnce(failure('not-found'))
  await store.put('a/k', new Uint8Array(1))
  open.mockRejectedValue(failure('not-found'))
  await expect(store.put('a/k', new Uint8Array(1))).rejects.toMatchObject({ kind: 'unavailable' })
  expect(open).toHaveBeenCalledTimes(7)
})

it('writes nothing after an abort or for a key with a null byte', async () => {
  const { store } = setUp()
  for (const one of [store, new MemoryObjectStore()]) {
    await expect(one.put('k', new Uint8Array(1), AbortSignal.abort('stop'))).rejects.toBe('stop')
    expect((await one.list('').next()).done).toBe(true)
  }
  await expect(store.get('a\0')).rejects.toMatchObject({
    kind: 'denied',
    message: expect.stringContaining('"a\\u0000"'),
  })
})
