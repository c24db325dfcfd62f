import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, openSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { temporaryDirectory } from '../../testing/temporary-directory.ts'
import { FolderInUseError, FolderLock, FolderUnusableError } from './folder-lock.ts'
import { kernelLocks, UNKNOWN_HOLDER } from './kernel-lock.ts'
import { findOwner } from './lock-owner.ts'

describe('FolderLock', () => {
  let folder: string
  beforeEach(() => {
    folder = temporaryDirectory(onTestFinished)
  })

  it('creates the directory, and removes the lock file on release', () => {
    const inner = join(folder, 'a', 'b')
    const lock = FolderLock.take(inner)
    expect(readFileSync(join(inner, '.lock'), 'utf8')).toMatch(new RegExp(`^${process.pid} \\d+\n$`))
    lock.release()
    expect(existsSync(join(inner, '.lock'))).toBe(false)
  })

  it('reports which directory is unusable, and why', () => {
    const file = join(folder, 'file')
    writeFileSync(file, '')
    expect(() => FolderLock.take(file)).toThrow(FolderUnusableError)
    expect(() => FolderLock.take(file)).toThrow(`${file} cannot be used as a data directory: it is not a directory`)
    expect(() => FolderLock.take(join(file, 'inner'))).toThrow(FolderUnusableError)
  })

  it.runIf(existsSync('/proc/self'))(
    'fails instead of hanging if the parent directory allows no subdirectories',
    () => {
      expect(() => FolderLock.take('/proc/ottla')).toThrow('/proc/ottla cannot be used as a data directory: ENOENT')
    },
  )

  it('rejects a directory that another process uses, until that process exits', async () => {
    const other = spawn(process.execPath, ['-e', 'process.stdin.resume()'], { stdio: ['pipe', 'ignore', 'ignore'] })
    await once(other, 'spawn')
    writeFileSync(join(folder, '.lock'), `${other.pid} 0\n`)
    expect(() => FolderLock.take(folder)).toThrow(FolderInUseError)
    expect(() => FolderLock.take(folder)).toThrow(`${folder} is in use by process ${other.pid}`)
    other.stdin.end()
    await once(other, 'exit')
    FolderLock.take(folder).release()
  })

  it.runIf(existsSync('/bin/ps'))('finds its holder after a Mac has changed its host name, and does not warn', () => {
    const platform = Object.getOwnPropertyDescriptor(process, 'platform')!
    Object.defineProperty(process, 'platform', { value: 'darwin' })
    onTestFinished(() => void Object.defineProperty(process, 'platform', platform))
    const lock = FolderLock.take(folder, { kernel: null })
    const [pid, started] = readFileSync(join(folder, '.lock'), 'utf8').split(' ').map(Number)
    lock.release()
    expect(lock.fallbackReason).toBeUndefined()
    const ownerAt = (startedAt: number) =>
      findOwner({ content: `${pid} ${startedAt} laptop.local\n`, inode: 1n, modifiedMs: Date.now() }, true)
    expect([ownerAt(started!), ownerAt(started! - 60), ownerAt(0)]).toEqual([pid, UNKNOWN_HOLDER, UNKNOWN_HOLDER])
  })

  it("takes over a dead process's lock, and an empty lock file left by Kafka", () => {
    for (const content of ['', '999999999 5\n', 'rubbish\n']) {
      writeFileSync(join(folder, '.lock'), content)
      FolderLock.take(folder).release()
    }
  })

  it.runIf(existsSync('/proc/locks') && existsSync('/usr/bin/flock'))(
    'detects a kernel lock, even if the lock file names a dead process',
    async () => {
      const path = join(folder, '.lock')
      for (const text of ['', '999999999 1\n']) {
        writeFileSync(path, text)
        const other = spawn('/usr/bin/flock', ['--no-fork', path, 'cat'], { stdio: ['pipe', 'pipe', 'ignore'] })
        // The child echoes its input once it holds the lock.
        other.stdin.write('held\n')
        await once(other.stdout, 'data')
        expect(() => FolderLock.take(folder)).toThrow(`${folder} is in use by process ${other.pid}`)
        expect(readFileSync(path, 'utf8')).toBe(text)
        other.kill()
        await once(other, 'close')
        FolderLock.take(folder).release()
      }
    },
  )

  it.runIf(existsSync('/proc/self/stat'))('is not fooled by a reused process id', () => {
    writeFileSync(join(folder, '.lock'), `${process.ppid} 1\n`)
    FolderLock.take(folder).release()
  })

  it('excludes a second user in this process under any name of the folder, or shares the lock until the last release', () => {
    const first = FolderLock.take(folder)
    symlinkSync(folder, join(folder, 'link'))
    expect(() => FolderLock.take(join(folder, 'link'), { excludesSelf: true })).toThrow(FolderInUseError)
    const second = FolderLock.take(folder)
    first.release()
    first.release()
    expect(existsSync(join(folder, '.lock'))).toBe(true)
    second.release()
    expect(existsSync(join(folder, '.lock'))).toBe(false)
  })

  describe.runIf(kernelLocks() !== undefined)('with kernel locks', () => {
    /** Locks the file through a separate descriptor, as another process would. */
    function lockAsOther() {
      const descriptor = openSync(join(folder, '.lock'), 'a')
      return { outcome: kernelLocks()!.tryLock(descriptor), close: () => closeSync(descriptor) }
    }

    it('holds after someone has removed the lock file', () => {
      const lock = FolderLock.take(folder)
      rmSync(join(folder, '.lock'))
      for (const _attempt of [1, 2]) {
        expect(() => FolderLock.take(folder)).toThrow('is in use by a running process whose lock file was removed')
      }
      lock.release()
      FolderLock.take(folder).release()
    })

    it('takes over from a thread of this process that ended without a release', () => {
      const path = join(folder, '.lock')
      const lock = FolderLock.take(folder)
      const content = readFileSync(path)
      lock.release()
      writeFileSync(path, content)
      const next = FolderLock.take(folder, { excludesSelf: true })
      expect(next.fallbackReason).toBeUndefined()
      next.release()
    })

    it('holds the lock although this process opens and closes the file', () => {
      const lock = FolderLock.take(folder)
      expect([lock.fallbackReason, FolderLock.holder(folder)]).toEqual([undefined, undefined])
      const other = lockAsOther()
      other.close()
      lock.release()
      expect(other.outcome).toBe('busy')
    })

    it.each([undefined, null])(
      'fails while a process in another PID namespace holds the lock (kernel: %s)',
      (kernel) => {
        writeFileSync(join(folder, '.lock'), '999999999 1\n')
        const other = lockAsOther()
        const take = () => FolderLock.take(folder, kernel === null ? { kernel } : {})
        expect(take).toThrow('is in use by a process of another container')
        other.close()
        take().release()
      },
    )
  })

  describe('without kernel locks', () => {
    const FOREIGN_LEASE = '1 77 another-container\n'

    it('reports why it falls back to a lease', () => {
      const lock = FolderLock.take(folder, { kernel: { tryLock: () => ({ unsupported: 'ENOLCK' }), unlock() {} } })
      expect(lock.fallbackReason).toBe('the file system rejects locks (ENOLCK)')
      expect(readFileSync(join(folder, '.lock'), 'utf8')).toMatch(new RegExp(`^${process.pid} \\d+ \\S+\n$`))
      lock.release()
    })

    it.each([{}, { kernel: null }])('fails only while another container renews its lease (%j)', async (options) => {
      const path = join(folder, '.lock')
      writeFileSync(path, FOREIGN_LEASE)
      const renew = `setInterval(() => fs.utimesSync(process.argv[1], new Date(), new Date()), 20); console.log()`
      const other = spawn(process.execPath, ['-e', renew, path], { stdio: ['ignore', 'pipe', 'ignore'] })
      try {
        await once(other.stdout, 'data')
        expect(() => FolderLock.take(folder, { ...options, leaseMs: 60_000 })).toThrow(FolderInUseError)
      } finally {
        other.kill('SIGKILL')
      }
      await once(other, 'close')
      FolderLock.take(folder, { ...options, leaseMs: 1 }).release()
      expect(existsSync(path)).toBe(false)
    })

    it('reports a lease that another process has taken, and leaves its file alone', async () => {
      let lock: FolderLock | undefined
      const lost = new Promise<Error>((onLost) => {
        lock = FolderLock.take(folder, { kernel: null, leaseMs: 10, onLost })
      })
      writeFileSync(join(folder, '.lock'), FOREIGN_LEASE)
      expect((await lost).message).toContain('another process has taken it')
      lock?.release()
      expect(readFileSync(join(folder, '.lock'), 'utf8')).toBe(FOREIGN_LEASE)
    })
  })
})
