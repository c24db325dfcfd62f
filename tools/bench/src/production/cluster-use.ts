import { setTimeout as delay } from 'node:timers/promises'
import { cpuSecondsOf, memoryOf } from '@ottla/rig'
import { readCompilerSeconds } from '../jvm-compiler.ts'

interface Process {
  readonly pid: number
}

export interface ClusterUse {
  /**
   * The CPU time of all nodes. The JVMs' JIT compiler threads are excluded, because they are idle in a long-running
   * broker.
   */
  readonly cpuSeconds: number
  readonly compilerSeconds: number
  readonly residentMb: number
}

const IDLE_CHECK_MS = 100
const IDLE_CHECKS_MAX = 30
/** Processes are idle if together they use less than this share of one core. */
const IDLE_SHARE = 0.25

export async function measureCluster(nodes: readonly Process[], work: () => Promise<void>): Promise<ClusterUse> {
  const [cpuBefore, compilerBefore] = [await sum(nodes, cpuSecondsOf), await sum(nodes, readCompilerSeconds)]
  await work()
  const compilerSeconds = (await sum(nodes, readCompilerSeconds)) - compilerBefore
  return {
    cpuSeconds: (await sum(nodes, cpuSecondsOf)) - cpuBefore - compilerSeconds,
    compilerSeconds,
    residentMb: (await sum(nodes, async (pid) => (await memoryOf(pid)).residentBytes)) / 1024 / 1024,
  }
}

/** Waits for the compilations and deletions that an earlier round has caused, but for no more than three seconds. */
export async function untilIdle(processes: readonly Process[]): Promise<void> {
  for (let check = 0; check < IDLE_CHECKS_MAX; check++) {
    const before = await sum(processes, cpuSecondsOf)
    await delay(IDLE_CHECK_MS)
    if ((await sum(processes, cpuSecondsOf)) - before < (IDLE_SHARE * IDLE_CHECK_MS) / 1000) return
  }
}

async function sum(processes: readonly Process[], read: (pid: number) => number | Promise<number>): Promise<number> {
  return (await Promise.all(processes.map(({ pid }) => read(pid)))).reduce((total, value) => total + value, 0)
}
