import { closeSync, fstatSync, openSync, readFileSync, statSync } from 'node:fs'
import { getSystemErrorName } from 'node:util'
import { fromLibc, type Libc } from '../libc.ts'

/**
 * Whole-file `fcntl` locks, which conflict with the lock that Apache Kafka takes through Java's `FileChannel.tryLock`.
 *
 * They are open file description locks (`F_OFD_SETLK`). An `F_SETLK` lock belongs to the process, so it would not
 * exclude a second broker in the same process, and would be released whenever any code closes the file.
 */
export interface KernelLocks {
  /** `unsupported` is the name of the error with which the kernel or the file system rejects locks. */
  tryLock(descriptor: number): 'locked' | 'busy' | { readonly unsupported: string }
  unlock(descriptor: number): void
  /**
   * Takes a shared lock on an open directory, because a directory cannot be locked exclusively. Returns `false` if
   * another holder also has a lock on it. Returns `true` otherwise, including when the file system does not support
   * directory locks.
   */
  claimDirectory?(descriptor: number): boolean
}

/** Stands in for the id of a lock holder in another PID namespace, such as another container. */
export const UNKNOWN_HOLDER = 0

const F_OFD_GETLK = 36
const F_OFD_SETLK = 37
const F_RDLCK = 0
const F_WRLCK = 1
const F_UNLCK = 2
/** `struct flock` on 64-bit Linux: the type, then zeros for "the whole file". */
const FLOCK_BYTES = 32

/** Returns the kernel lock functions, or `undefined` on systems other than Linux or without `koffi`. */
export const kernelLocks = fromLibc(bind)

function bind(libc: Libc): KernelLocks {
  const fcntl = libc.func('int fcntl(int, int, uint8_t *)')
  const request = (type: number) => {
    const flock = Buffer.alloc(FLOCK_BYTES)
    flock.writeInt16LE(type)
    return flock
  }
  const set = (descriptor: number, type: number) => fcntl(descriptor, F_OFD_SETLK, request(type)) === 0
  return {
    tryLock(descriptor) {
      if (set(descriptor, F_WRLCK)) return 'locked'
      const name = getSystemErrorName(-libc.errno())
      return name === 'EAGAIN' || name === 'EACCES' ? 'busy' : { unsupported: name }
    },
    // Unlocks explicitly. Closing the descriptor is not enough, because a child process that is being spawned shares
    // the open file until it calls exec.
    unlock: (descriptor) => void set(descriptor, F_UNLCK),
    claimDirectory(descriptor) {
      const conflict = request(F_WRLCK)
      if (!set(descriptor, F_RDLCK) || fcntl(descriptor, F_OFD_GETLK, conflict) !== 0) return true
      return conflict.readInt16LE() === F_UNLCK
    },
  }
}

/**
 * Returns the id of the process that holds a lock on this file according to /proc/locks, which needs no native call.
 * Linux omits the locks that processes in other containers have taken with `F_SETLK`. Set `isOwnLockHeld` if the caller
 * holds the `fcntl` lock itself, so that only `flock` locks count. A line of /proc/locks looks like `1: POSIX ADVISORY
 * WRITE 1234 fd:01:5678 0 EOF`, with the device and inode in the sixth field.
 */
export function findListedHolder(path: string, { isOwnLockHeld = false } = {}): number | undefined {
  const file = identifyFile(path)
  if (file === undefined) return undefined
  for (const line of (readIfThere('/proc/locks') ?? '').split('\n')) {
    const [, kind, , , pid, listed] = line.trim().split(/\s+/)
    if (isOwnLockHeld && kind !== 'FLOCK') continue
    const isMatch =
      file.device === undefined ? listed?.endsWith(`:${file.inode}`) : listed === `${file.device}:${file.inode}`
    if (isMatch) return Math.max(Number(pid), UNKNOWN_HOLDER)
  }
  return undefined
}

/**
 * Returns the device and inode of a file as /proc/locks lists them. The device comes from the mount table, because
 * `stat` reports a different one on btrfs and overlayfs. The inode alone is ambiguous: lock files on two new volumes
 * usually share it.
 */
function identifyFile(path: string): { readonly device: string | undefined; readonly inode: bigint } | undefined {
  const descriptor = unlessAbsent(() => openSync(path, 'r'))
  if (descriptor === undefined) {
    const status = unlessAbsent(() => statSync(path, { bigint: true }))
    return status && { device: undefined, inode: status.ino }
  }
  try {
    const mountId = /^mnt_id:\s*(\d+)/m.exec(readIfThere(`/proc/self/fdinfo/${descriptor}`) ?? '')?.[1]
    const mount = new RegExp(`^${mountId} \\d+ (\\d+):(\\d+) `, 'm').exec(readIfThere('/proc/self/mountinfo') ?? '')
    const numbers = mount?.slice(1).map((number) => Number(number).toString(16).padStart(2, '0'))
    return { device: numbers?.join(':'), inode: fstatSync(descriptor, { bigint: true }).ino }
  } finally {
    closeSync(descriptor)
  }
}

export function readIfThere(path: string): string | undefined {
  return unlessAbsent(() => readFileSync(path, 'utf8'))
}

/** Returns `undefined` if the file does not exist, or is hidden from this user. */
export function unlessAbsent<Result>(access: () => Result): Result | undefined {
  try {
    return access()
  } catch (error) {
    if (['ENOENT', 'EACCES', 'ENOTDIR', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined
    throw error
  }
}
