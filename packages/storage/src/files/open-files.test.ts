import { type Disk, DiskError } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import { expect, test } from 'vitest'
import { LazyFile, OpenFiles } from './open-files.ts'

async function withFiles(
  openMax: number,
  body: (files: OpenFiles, lazy: (name: string) => LazyFile, world: World) => Promise<void>,
  descriptors = Number.POSITIVE_INFINITY,
): Promise<void> {
  const world = new World(2)
  const { disk, clock } = world.node('a').platform
  const files = new OpenFiles(withDescriptors(disk, descriptors), openMax, clock)
  await world.run(() => body(files, (name) => new LazyFile(files, `/${name}`, 'create'), world))
}

/** Wraps a disk with a limit of `count` open files. */
function withDescriptors(disk: Disk, count: number): Disk {
  let openCount = 0
  const isolated: Disk = Object.create(disk)
  isolated.open = async (path, mode) => {
    if (openCount === count) throw new DiskError('too-many-files', { operation: 'open', path })
    openCount += 1
    const file = await disk.open(path, mode)
    const close = file.close.bind(file)
    file.close = async () => {
      await close()
      openCount -= 1
    }
    return file
  }
  return isolated
}

const use = async (file: LazyFile) => {
  try {
    await file.acquire()
  } finally {
    file.release()
  }
}

test('opens a file once, and then returns it synchronously', () =>
  withFiles(10, async (files, lazy) => {
    const file = lazy('a')
    const opened = await Promise.all([file.acquire(), file.acquire()])
    expect(opened[0]).toBe(opened[1])
    expect(file.acquire()).toBe(opened[0])
    expect(files.openCount).toBe(1)
  }))

test('closes the least recently used file', () =>
  withFiles(2, async (files, lazy) => {
    const [a, b, c] = [lazy('a'), lazy('b'), lazy('c')]
    await use(a)
    await use(b)
    await use(a)
    await use(c)
    expect(files.openCount).toBe(2)
    expect(a.acquire()).not.toBeInstanceOf(Promise)
    expect(b.acquire()).toBeInstanceOf(Promise)
  }))

test('a file in use stays open beyond the limit', () =>
  withFiles(1, async (files, lazy) => {
    const [a, b] = [lazy('a'), lazy('b')]
    const opened = await a.acquire()
    await use(b)
    expect(await opened.sizeBytes()).toBe(0)
    a.release()
    await use(b)
    expect(files.openCount).toBe(1)
  }))

test('retries a file that failed to open', () =>
  withFiles(1, async (_files, lazy, world) => {
    const file = lazy('a')
    world.node('a').disk.faults.add({ operations: ['open'], kind: 'io', times: 1 })
    await expect(use(file)).rejects.toMatchObject({ kind: 'io' })
    await use(file)
    expect(file.isInUse).toBe(false)
  }))

test('reopens a closed file', () =>
  withFiles(1, async (files, lazy) => {
    const file = lazy('a')
    await use(file)
    await file.close()
    await file.close()
    expect(files.openCount).toBe(0)
    await use(file)
    expect(files.openCount).toBe(1)
  }))

test.each([
  ['fewer than the limit', 10],
  ['as many as the limit', 4],
])('queues many concurrent users, with descriptors for %s', (_, openMax) =>
  withFiles(
    openMax,
    async (files, lazy) => {
      const written = Array.from({ length: 50 }, async (_, index) => {
        const file = lazy(`${index}`)
        try {
          await (await file.acquire()).write([Buffer.from([index])], 0)
        } finally {
          file.release()
        }
      })
      await Promise.all(written)
      expect(files.openCount).toBeGreaterThan(0)
      expect(files.openCount).toBeLessThanOrEqual(4)
      const again = await files.disk.open('/49', 'read')
      expect(await again.sizeBytes()).toBe(1)
    },
    4,
  ),
)

test('fails eventually if no descriptor becomes free', () =>
  withFiles(
    10,
    async (files, lazy) => {
      await Promise.all([lazy('a').acquire(), lazy('b').acquire()])
      await expect(files.disk.open('/c', 'create')).rejects.toMatchObject({ kind: 'too-many-files' })
    },
    2,
  ))

test('adopts a handle only while that closes no other file', () =>
  withFiles(1, async (files, lazy) => {
    const [first, second] = [lazy('a'), lazy('b')]
    const handle = await files.disk.open('/a', 'create')
    expect(first.adopt(handle)).toBe(true)
    expect(second.adopt(await files.disk.open('/b', 'create'))).toBe(false)
    expect(first.ifOpen).toBe(handle)
    await first.close()
    expect(files.openCount).toBe(0)
  }))
