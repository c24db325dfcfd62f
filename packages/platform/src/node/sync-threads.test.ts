import { execFileSync } from 'node:child_process'
import fs, {
  closeSync,
  constants,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { failureKindOf } from '../testing/index.ts'
import { NodeDisk } from './disk.ts'
import { SyncThreads } from './sync-threads.ts'

/** The size of libuv's thread pool. */
const POOL_THREADS = 4

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'ottla-sync-'))
})
afterEach(() => rmSync(directory, { recursive: true }))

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
