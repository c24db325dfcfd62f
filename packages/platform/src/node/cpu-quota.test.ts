import { availableParallelism } from 'node:os'
import { expect, test } from 'vitest'
import { availableCores, readCpuQuota } from './cpu-quota.ts'

const V2_MOUNT = '35 24 0:30 / /sys/fs/cgroup rw,nosuid shared:9 - cgroup2 cgroup2 rw,nsdelegate\n'

function v1Mounts(root: string): string {
  return [
    `40 35 0:31 ${root} /sys/fs/cgroup/cpuset ro master:1 - cgroup cgroup rw,cpuset`,
    `41 35 0:32 ${root} /sys/fs/cgroup/cpu,cpuacct ro - cgroup cgroup rw,cpu,cpuacct`,
    '42 35 0:33 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw',
  ].join('\n')
}

function quotaWith(cgroup: string, mountInfo: string, groupFiles: Record<string, string>) {
  const files = new Map(Object.entries(groupFiles).map(([name, content]) => [`/sys/fs/cgroup/${name}`, `${content}\n`]))
  files.set('/proc/self/cgroup', cgroup).set('/proc/self/mountinfo', mountInfo)
  return readCpuQuota((path) => files.get(path))
}

test('reads the quota of a container with cgroup v2', () => {
  expect(quotaWith('0::/\n', V2_MOUNT, { 'cpu.max': '250000 100000' })).toBe(2.5)
  expect(quotaWith('0::/\n', V2_MOUNT, { 'cpu.max': 'max 100000' })).toBeUndefined()
})

test('takes the smallest quota of nested groups', () => {
  const files = {
    'a/cpu.max': '400000 100000',
    'a/b/cpu.max': '100000 50000',
    'a/b/c:d/cpu.max': '300000 100000',
    'a/other/cpu.max': '1000 100000',
  }
  expect(quotaWith('0::/a/b/c:d\n', V2_MOUNT, files)).toBe(2)
})

test('reads cgroup v1 on a hybrid system, with a quota on the parent only', () => {
  const files = {
    'cpu,cpuacct/a/cpu.cfs_quota_us': '50000',
    'cpu,cpuacct/a/cpu.cfs_period_us': '100000',
    'cpu,cpuacct/a/b/cpu.cfs_quota_us': '-1',
    'cpu,cpuacct/a/b/cpu.cfs_period_us': '100000',
  }
  expect(quotaWith('3:cpuset:/x\n2:cpu,cpuacct:/a/b\n0::/y\n', v1Mounts('/'), files)).toBe(0.5)
})

test("finds the quota when only the container's own group is mounted", () => {
  const files = { 'cpu,cpuacct/cpu.cfs_quota_us': '300000', 'cpu,cpuacct/cpu.cfs_period_us': '100000' }
  expect(quotaWith('2:cpu,cpuacct:/docker/a b\n', v1Mounts('/docker/a\\040b'), files)).toBe(3)
  expect(quotaWith('2:cpu,cpuacct:/docker/abc\n', v1Mounts('/docker/ab'), files)).toBeUndefined()
})

test('ignores a mount that does not contain the group', () => {
  expect(quotaWith('0::/../other\n', V2_MOUNT, { 'cpu.max': '100000 100000' })).toBeUndefined()
})

test('finds no quota on a system without cgroups', () => {
  expect(readCpuQuota(() => undefined)).toBeUndefined()
})

test('reports between one core and all cores of this machine', () => {
  expect(availableCores()).toBeGreaterThanOrEqual(1)
  expect(availableCores()).toBeLessThanOrEqual(availableParallelism())
})
