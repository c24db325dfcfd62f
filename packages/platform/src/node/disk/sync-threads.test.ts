import { execFileSync } from 'node:child_process'
import fs, {
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  statfsSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import type { DiskError } from '../../disk/disk.ts'
import { failureKindOf } from '../../testing/index.ts'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import { NodeDisk } from './disk.ts'
import { GROUP_JOBS_MIN, SYNCFS_TYPES } from './sync-thread-source.ts'
import { SyncThreads } from './sync-threads.ts'

/** The size of libuv's thread pool. */
const POOL_THREADS = 4

let directory: string
beforeEach(() => {
  directory = temporaryDirectory(onTestFinished)
})

describe('sync', () => {
  it("does not use libuv's thread pool after the first few syncs", async () => {
    const disk = new NodeDisk()
    const file = await disk.open(join(directory, 'file'), 'create')
    await file.write([new Uint8Array(10)], 0)
    for (let count = 0; count < 32; count += 1) await file.sync()

    // Opening a named pipe that has no writer blocks the calling thread until a writer opens it.
    const pipe = join(directory, 'pipe')
    execFileSync('mkfifo', [pipe])
    let openCount = 0
    const blocked = Array.from(
      { length: POOL_THREADS },
      () =>
        new Promise<number>((resolve, reject) => {
          fs.open(pipe, constants.O_RDONLY, (error, fd) => {
            openCount += 1
            if (error === null) resolve(fd)
            else reject(error)
          })
        }),
    )
    await Promise.all([file.sync(), disk.syncDirectory(directory)])
    expect(openCount).toBe(0)
    const release = openSync(pipe, constants.O_RDWR)
    for (const fd of await Promise.all(blocked)) closeSync(fd)
    closeSync(release)
    await file.close()
  })
})

describe.each([
  ['on a thread', 0],
  ['on the pool', 32],
])('sync %s', (_where, poolJobs) => {
  it('reports an error and keeps working', async () => {
    const threads = new SyncThreads(1, poolJobs)
    const noDescriptor = 2 ** 20
    expect(await failureKindOf(threads.syncFile(noDescriptor, 'file'))).toBe('closed')
    expect(await failureKindOf(threads.syncDirectory(join(directory, 'missing')))).toBe('not-found')
    await threads.syncDirectory(directory)
  })

  it('merges queued syncs of the same file', async () => {
    const threads = new SyncThreads(1, poolJobs)
    const fd = openSync(join(directory, 'file'), 'w')
    const first = threads.syncFile(fd, 'file')
    const second = threads.syncFile(fd, 'file')
    const third = threads.syncFile(fd, 'file')
    expect(second).toBe(third)
    expect(first).not.toBe(second)
    await Promise.all([first, second, threads.syncDirectory(directory)])
    closeSync(fd)
  })

  it('replaces a file despite a leftover temporary file', async () => {
    const threads = new SyncThreads(1, poolJobs)
    const path = join(directory, 'file')
    writeFileSync(path, 'old')
    writeFileSync(`${path}.tmp`, 'much longer than the new one')
    await threads.replaceFile(path, Buffer.from('the new one').subarray(4))
    expect(readFileSync(path, 'utf8')).toBe('new one')
    expect(readdirSync(directory)).toEqual(['file'])
  })

  it('overwrites a longer file in place', async () => {
    const path = join(directory, 'file')
    writeFileSync(path, 'much longer than the new one')
    const { ino } = fs.statSync(path)
    await new SyncThreads(1, poolJobs).overwriteFile(path, Buffer.from('new one'))
    expect([readFileSync(path, 'utf8'), fs.statSync(path).ino]).toEqual(['new one', ino])
  })

  it('reports which step of a replacement failed', async () => {
    const threads = new SyncThreads(1, poolJobs)
    const missing = join(directory, 'missing', 'file')
    await expect(threads.replaceFile(missing, new Uint8Array(1))).rejects.toMatchObject({
      kind: 'not-found',
      operation: 'open',
    })
    mkdirSync(join(directory, 'folder', 'content'), { recursive: true })
    await expect(threads.replaceFile(join(directory, 'folder'), new Uint8Array(1))).rejects.toMatchObject({
      operation: 'rename',
    })
  })

  it('starts extra threads under a backlog', async () => {
    const threads = new SyncThreads(1, poolJobs)
    // Opening a named pipe that has no writer blocks the only sync thread until a writer opens it.
    const pipe = join(directory, 'pipe')
    execFileSync('mkfifo', [pipe])
    const blocked = threads.syncDirectory(pipe)
    const paths = Array.from({ length: 20 }, (_, index) => join(directory, `${index}`))
    const content = Buffer.from('whole')
    await Promise.all(paths.map((path) => threads.replaceFile(path, content)))
    for (const path of paths) expect(readFileSync(path, 'utf8')).toBe('whole')
    const release = openSync(pipe, constants.O_RDWR)
    await blocked
    closeSync(release)
  })
})

describe('a group of syncs', () => {
  const names = Array.from({ length: GROUP_JOBS_MIN }, (_, index) => `${index}`)

  /** Queues one job of each kind after many replacements, and returns the error kind of the open file's sync. */
  async function syncMany(threads: SyncThreads, extraJob: () => Promise<unknown> = async () => undefined) {
    const fd = openSync(join(directory, 'open'), 'w')
    // This job occupies the only thread, so that the others form a group.
    const first = threads.syncDirectory(directory)
    const replaced = names.map((name) => threads.replaceFile(join(directory, name), Buffer.from(name)))
    const [failureKind] = await Promise.all([
      threads.syncFile(fd, join(directory, 'open')).catch((error: DiskError) => error.kind),
      threads.overwriteFile(join(directory, 'in place'), Buffer.from('in place')),
      threads.syncDirectory(directory),
      extraJob(),
      first,
      ...replaced,
    ])
    closeSync(fd)
    for (const name of [...names, 'in place']) expect(readFileSync(join(directory, name), 'utf8')).toBe(name)
    expect(readdirSync(directory).filter((name) => name.endsWith('.tmp'))).toEqual([])
    return failureKind
  }

  it('completes every job, and reports an error only to the job that caused it', async () => {
    const threads = new SyncThreads(1, 0)
    const missing = () =>
      expect(threads.syncDirectory(join(directory, 'missing'))).rejects.toMatchObject({ kind: 'not-found' })
    expect(await syncMany(threads, missing)).toBeUndefined()
  })

  it.skipIf(process.platform !== 'linux' || !SYNCFS_TYPES.includes(statfsSync(tmpdir()).type)).each([
    { title: 'shares one syncfs, before any rename', syncfs: 0, hasOldError: false, calls: 'syncfs check ' },
    { title: 'runs separately if syncfs fails', syncfs: -1, hasOldError: false, calls: 'syncfs ' },
    { title: "reports a file's earlier write error", syncfs: 0, hasOldError: true, calls: 'syncfs check ' },
    { title: 'runs separately if much other data is unwritten', syncfs: 0, hasOldError: false, calls: '' },
  ])('$title', async ({ syncfs, hasOldError, calls }) => {
    // A healthy disk cannot fail on request, so the thread gets this replacement for the C library.
    const koffiPath = join(directory, 'koffi.cjs')
    const callsPath = join(directory, 'calls')
    writeFileSync(callsPath, '')
    writeFileSync(
      koffiPath,
      `const fs = require('node:fs')
      const { EBADF, EIO } = require('node:os').constants.errno
      const note = (call) => fs.appendFileSync(${JSON.stringify(callsPath)}, call + ' ')
      let errno
      const syncfs = () => {
        note(fs.readdirSync(__dirname).some((name) => /^[0-9]+$/.test(name)) ? 'too-late' : 'syncfs')
        return ${syncfs}
      }
      const syncRange = (fd) => {
        errno = fd === -1 ? EBADF : EIO
        if (fd !== -1) note('check')
        return fd === -1 || ${hasOldError} ? -1 : 0
      }
      exports.errno = () => errno
      exports.load = () => ({ func: (declaration) => (declaration.includes('syncfs') ? syncfs : syncRange) })`,
    )
    const dirtyBytesPerJobMax = calls === '' ? -1 : Number.POSITIVE_INFINITY
    const threads = new SyncThreads(1, 0, () => ({ koffiPath, dirtyBytesPerJobMax }))
    expect(await syncMany(threads)).toBe(hasOldError ? 'io' : undefined)
    expect(readFileSync(callsPath, 'utf8')).toBe(calls)
  })
})
