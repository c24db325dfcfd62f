import { randomUUID } from 'node:crypto'
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  ftruncateSync,
  linkSync,
  mkdirSync,
  openSync,
  realpathSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { findListedHolder, type KernelLocks, kernelLocks, UNKNOWN_HOLDER } from './kernel-lock.ts'
import {
  awaitOwner,
  findOwner,
  formatOwner,
  isLease,
  isSameLockFile,
  LEASE_MS,
  type LockFile,
  readLockFile,
} from './lock-owner.ts'

export interface FolderLockOptions {
  /**
   * If true, fails when this process already holds the lock. Otherwise both callers share the lock until both have
   * released it.
   */
  readonly excludesSelf?: boolean
  /**
   * Called if the directory lock is lost: the lock file was removed, or another process took the directory while this
   * one was paused. Only a lock that is renewed as a lease can be lost; a kernel lock cannot.
   */
  readonly onLost?: (error: Error) => void
  /** For tests: `null` disables kernel locks. */
  readonly kernel?: KernelLocks | null
  /** For tests: how long a lease lasts. */
  readonly leaseMs?: number
}

interface Held {
  readonly fallbackReason: string | undefined
  release(): void
}

interface SharedLock {
  readonly path: string
  readonly held: Held
  users: number
}

type Rules = Required<Pick<FolderLockOptions, 'excludesSelf' | 'leaseMs'>> & { readonly folder: string }

/** The locks of this thread, by real path. */
const heldLocks = new Map<string, SharedLock>()

/**
 * Prevents two processes from using one data directory, with a kernel lock on its `.lock` file, as Apache Kafka does.
 * The lock works across containers and is released when the process exits.
 *
 * If kernel locks are unavailable, the file itself is the lock: it names its owner, which renews it as a lease
 * (`lock-owner.ts`). Kafka does not detect a lease, so callers report `fallbackReason`.
 */
export class FolderLock {
  /**
   * The reason why the directory is locked with a lease file instead of a kernel lock. It is `undefined` if a kernel lock
   * is used, and on systems other than Linux, where the user cannot get one.
   */
  readonly fallbackReason: string | undefined
  #shared: SharedLock | undefined

  /**
   * Locks the directory, creating it if necessary. Throws `FolderInUseError` if another process uses it, and
   * `FolderUnusableError` if it is not writable. Blocks for up to ten seconds if it finds the lease of a process in
   * another container.
   */
  static take(folder: string, options: FolderLockOptions = {}): FolderLock {
    const { excludesSelf = false, leaseMs = LEASE_MS } = options
    try {
      makeFolder(folder)
      const path = join(realpathSync(folder), LOCK_FILE)
      // If the directory was deleted, so was its lock.
      const known = existsSync(path) ? heldLocks.get(path) : undefined
      if (known !== undefined && excludesSelf) throw new FolderInUseError(folder, process.pid)
      const entry = known ?? { path, held: acquire(path, { folder, excludesSelf, leaseMs }, options), users: 0 }
      entry.users += 1
      heldLocks.set(path, entry)
      return new FolderLock(entry)
    } catch (error) {
      throw error instanceof FolderInUseError ? error : new FolderUnusableError(folder, error as Error)
    }
  }

  /**
   * Returns the id of another process that holds the lock, 0 if its id is not visible (as in another container), or
   * `undefined` if there is none.
   */
  static holder(folder: string): number | undefined {
    const path = join(folder, LOCK_FILE)
    const file = readLockFile(path)
    const holder = file && (findOwner(file, true) ?? findListedHolder(path))
    return holder === process.pid ? undefined : holder
  }

  private constructor(shared: SharedLock) {
    this.#shared = shared
    this.fallbackReason = shared.held.fallbackReason
  }

  /** Releases the lock. Idempotent. */
  release(): void {
    const entry = this.#shared
    if (entry === undefined) return
    this.#shared = undefined
    entry.users -= 1
    if (entry.users > 0) return
    if (heldLocks.get(entry.path) === entry) heldLocks.delete(entry.path)
    entry.held.release()
  }
}

export class FolderInUseError extends Error {
  /** `holder` identifies the process that holds the lock, either by its process id or by a description. */
  constructor(folder: string, holder: number | string) {
    const byId = holder === UNKNOWN_HOLDER ? 'a process of another container or machine' : `process ${holder}`
    super(`${folder} is in use by ${typeof holder === 'string' ? holder : byId}`)
    this.name = 'FolderInUseError'
  }
}

/** The path is not a directory, is not writable, or is on a volume that does not allow creating files. */
export class FolderUnusableError extends Error {
  constructor(folder: string, cause: Error) {
    super(`${folder} cannot be used as a data directory: ${cause.message}`, { cause })
    this.name = 'FolderUnusableError'
  }
}

const LOCK_FILE = '.lock'
const RENEWALS_PER_LEASE = 10
const ATTEMPTS_MAX = 1_000

function acquire(path: string, rules: Rules, { kernel = kernelLocks(), onLost }: FolderLockOptions): Held {
  const missing = process.platform === 'linux' ? 'the package koffi is not available' : undefined
  const taken = kernel ? takeKernelLock(path, kernel, rules) : missing
  return typeof taken === 'object' ? taken : takeLease(path, rules, taken, onLost)
}

/** Takes the kernel lock, or returns the reason why the file system does not support it. */
function takeKernelLock(path: string, kernel: KernelLocks, rules: Rules): Held | string {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    // Notes whether the lock file is new. If so, the check of /proc/locks, which can take milliseconds, is unnecessary.
    const isNew = !existsSync(path)
    const descriptor = openLockFile(path, rules)
    let isKept = false
    try {
      const outcome = kernel.tryLock(descriptor)
      if (typeof outcome === 'object') return `the file system rejects locks (${outcome.unsupported})`
      const file = readLockFile(path)
      // Retries if the previous owner removed the lock file after this process opened it and before it got the lock.
      if (file?.inode !== fstatSync(descriptor, { bigint: true }).ino) continue
      // A lock file that names this process does not prove that the kernel lock is held: a terminated worker thread
      // loses its lock, though its process is still alive.
      const ownerRules = { ...rules, excludesSelf: rules.excludesSelf && isLease(file) }
      // Also checks the owner named in the lock file. An older Ottla release, or a process that cannot use kernel
      // locks, records its lock only there.
      const holder =
        outcome === 'busy'
          ? (findOwner(file, true) ?? findListedHolder(path) ?? UNKNOWN_HOLDER)
          : (awaitOwner(path, file, ownerRules) ??
            (isNew ? undefined : findListedHolder(path, { isOwnLockHeld: true })))
      if (holder !== undefined) throw new FolderInUseError(rules.folder, holder)
      if (readLockFile(path)?.inode !== file.inode) continue
      writeOwner(descriptor)
      const releaseDirectory = claimDirectory(dirname(path), kernel)
      isKept = true
      const release = () => {
        releaseDirectory?.()
        releaseKernelLock(path, descriptor, kernel)
      }
      if (releaseDirectory !== undefined) return { fallbackReason: undefined, release }
      release()
      throw new FolderInUseError(rules.folder, 'a running process whose lock file was removed')
    } finally {
      if (!isKept) closeSync(descriptor)
    }
  }
  return 'the file system has no stable inode numbers'
}

/**
 * Locks the directory itself, which still excludes others after someone deletes a lock file that looks stale. Returns a
 * function that releases the lock, or `undefined` if another process holds it.
 */
function claimDirectory(directory: string, kernel: KernelLocks): (() => void) | undefined {
  const descriptor = openSync(directory, 'r')
  const release = () => {
    kernel.unlock(descriptor)
    closeSync(descriptor)
  }
  if (kernel.claimDirectory?.(descriptor) ?? true) return release
  release()
  return undefined
}

function releaseKernelLock(path: string, descriptor: number, kernel: KernelLocks): void {
  try {
    if (readLockFile(path)?.inode === fstatSync(descriptor, { bigint: true }).ino) rmSync(path, { force: true })
  } finally {
    kernel.unlock(descriptor)
    closeSync(descriptor)
  }
}

function openLockFile(path: string, rules: Rules): number {
  const flags = constants.O_RDWR | constants.O_CREAT
  try {
    return openSync(path, flags)
  } catch (error) {
    // The lock file was left by a process of another user.
    const file = (error as NodeJS.ErrnoException).code === 'EACCES' ? readLockFile(path) : undefined
    if (file === undefined) throw error
    removeUnlessHeld(path, file, rules)
    return openSync(path, flags)
  }
}

function writeOwner(descriptor: number): void {
  try {
    ftruncateSync(descriptor, writeSync(descriptor, formatOwner({ isLease: false }), 0))
  } catch (error) {
    // The kernel lock works without the owner's id in the file, so a full disk must not prevent locking.
    if (!['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error
  }
}

function takeLease(
  path: string,
  rules: Rules,
  fallbackReason: string | undefined,
  onLost: FolderLockOptions['onLost'],
): Held {
  const content = formatOwner({ isLease: true })
  const mine = `${path}.${randomUUID()}`
  try {
    writeFileSync(mine, content)
    // Creating a hard link fails if the file exists, so only one of two concurrent processes succeeds.
    while (!tryLink(mine, path)) takeOver(path, mine, rules)
  } finally {
    rmSync(mine, { force: true })
  }
  const isMine = () => readLockFile(path)?.content === content
  let hasWarned = false
  const timer = setInterval(() => {
    try {
      // Renews the lease before checking the lock file's owner. Renewing needs no file descriptor, so it works even if
      // a flood of connections has used them all.
      if (existsSync(path)) utimesSync(path, new Date(), new Date())
      if (isMine()) return
    } catch (cause) {
      // A failed renewal only causes a warning. The lease is lost only when another process takes it, which a later
      // renewal detects.
      if (!hasWarned) process.emitWarning(`the lock of ${rules.folder} cannot be renewed: ${(cause as Error).message}`)
      hasWarned = true
      return
    }
    clearInterval(timer)
    const error = new Error(
      `the lock of ${rules.folder} is lost: another process has taken it, or its lock file was removed`,
    )
    if (onLost === undefined) process.emitWarning(error)
    else onLost(error)
  }, rules.leaseMs / RENEWALS_PER_LEASE).unref()
  const release = () => {
    clearInterval(timer)
    if (isMine()) rmSync(path, { force: true })
  }
  return { fallbackReason, release }
}

/**
 * Removes a stale lock under a guard file. Without the guard, two processes could both find the lock stale, and the
 * second would remove the first one's new lock.
 */
function takeOver(path: string, mine: string, rules: Rules): void {
  const stale = readLockFile(path)
  if (stale === undefined) return
  throwIfHeld(path, stale, rules)
  const guard = `${path}.takeover`
  if (!tryLink(mine, guard)) {
    const other = readLockFile(guard)
    if (other !== undefined) removeUnlessHeld(guard, other, rules)
    return
  }
  try {
    if (isSameLockFile(stale, readLockFile(path))) rmSync(path, { force: true })
  } finally {
    rmSync(guard, { force: true })
  }
}

function removeUnlessHeld(path: string, file: LockFile, rules: Rules): void {
  throwIfHeld(path, file, rules)
  if (isSameLockFile(file, readLockFile(path))) rmSync(path, { force: true })
}

/**
 * Throws if the lock is held. Always checks kernel locks too, because Kafka locks the file without clearing the owner
 * that Ottla wrote earlier.
 */
function throwIfHeld(path: string, file: LockFile, rules: Rules): void {
  const holder = awaitOwner(path, file, rules) ?? findListedHolder(path)
  if (holder !== undefined) throw new FolderInUseError(rules.folder, holder)
}

function tryLink(from: string, to: string): boolean {
  try {
    linkSync(from, to)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false
    throw error
  }
}

/**
 * Creates a directory and its parents. Node's recursive mkdir loops forever under a parent that allows no
 * subdirectories, and reports a misleading EEXIST if a file is in the way.
 */
function makeFolder(path: string): void {
  const status = statSync(path, { throwIfNoEntry: false })
  if (status?.isDirectory()) return
  if (status !== undefined) throw new Error('it is not a directory')
  makeFolder(dirname(path))
  try {
    mkdirSync(path)
  } catch (error) {
    // Another process created the directory first.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
  }
}
