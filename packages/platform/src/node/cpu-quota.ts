import fs from 'node:fs'
import { availableParallelism } from 'node:os'
import { posix } from 'node:path'
import { minOf } from '../long-lists.ts'

/** Returns the content of a file, or `undefined` if it is missing or not readable. */
export type ReadFile = (path: string) => string | undefined

/**
 * The number of cores that this process can keep busy. It respects the CPU quota of the process's cgroup and of
 * that cgroup's ancestors. A fractional quota is rounded down, but never below one core.
 */
export function availableCores(): number {
  const quota = readCpuQuota(readIfAllowed) ?? Number.POSITIVE_INFINITY
  return Math.max(1, Math.min(availableParallelism(), Math.floor(quota)))
}

/** The smallest CPU quota, in cores, of this process's cgroup and its visible ancestors; `undefined` if none has a quota. */
export function readCpuQuota(read: ReadFile): number | undefined {
  const memberships = [...(read('/proc/self/cgroup') ?? '').matchAll(/^\d+:([^:\n]*):(.*)$/gm)]
  // On a system with both cgroup versions, the process is in both hierarchies, and the cpu controller belongs to cgroup
  // v1.
  const v1 = memberships.find(([, controllers]) => controllers!.split(',').includes('cpu'))
  const group = (v1 ?? memberships.find(([, controllers]) => controllers === ''))?.[2]
  if (group === undefined) return undefined
  const quotas = parseMounts(read('/proc/self/mountinfo') ?? '')
    .filter(({ type, options }) => (v1 ? type === 'cgroup' && options.includes('cpu') : type === 'cgroup2'))
    .flatMap((mount) => listGroupDirectories(mount, group))
    .map((directory) => (v1 ? readQuotaV1(read, directory) : readQuotaV2(read, directory)))
    // Without a CPU quota, cgroup v1 reports -1 and cgroup v2 reports "max".
    .filter((cores) => cores > 0)
  return quotas.length === 0 ? undefined : minOf(quotas)
}

interface Mount {
  /** The cgroup at the root of this mount. In a container this is often the container's own cgroup. */
  readonly root: string
  readonly directory: string
  readonly type: string
  readonly options: readonly string[]
}

/** Parses /proc/self/mountinfo, whose format is described in proc(5). */
function parseMounts(mountInfo: string): Mount[] {
  const lines = mountInfo.matchAll(/^\S+ \S+ \S+ (\S+) (\S+) .* - (\S+) \S+ (\S+)$/gm)
  return [...lines].map(([, root, directory, type, options]) => ({
    root: unescapeOctal(root!),
    directory: unescapeOctal(directory!),
    type: type!,
    options: options!.split(','),
  }))
}

function unescapeOctal(path: string): string {
  return path.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)))
}

/**
 * Lists the directories from the cgroup mount point down to the given cgroup. Returns none if that cgroup is outside
 * the mount.
 */
function listGroupDirectories({ root, directory }: Mount, group: string): string[] {
  if (root !== '/' && !`${group}/`.startsWith(`${root}/`)) return []
  const names = group.slice(root.length).split('/').filter(Boolean)
  if (names.includes('..')) return []
  return [directory, ...names.map((_, index) => posix.join(directory, ...names.slice(0, index + 1)))]
}

function readQuotaV1(read: ReadFile, directory: string): number {
  return Number(read(`${directory}/cpu.cfs_quota_us`)) / Number(read(`${directory}/cpu.cfs_period_us`))
}

function readQuotaV2(read: ReadFile, directory: string): number {
  const [quota, period] = (read(`${directory}/cpu.max`) ?? '').split(' ')
  return Number(quota) / Number(period)
}

function readIfAllowed(path: string): string | undefined {
  try {
    return fs.readFileSync(path, 'utf8')
  } catch (error) {
    // File system errors are ignored, so that they do not prevent startup: systems other than Linux have no cgroups,
    // and a sandbox may hide them.
    if (error instanceof Error && 'code' in error) return undefined
    throw error
  }
}
