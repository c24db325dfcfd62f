import { tmpdir } from 'node:os'
import { ottla, reportSkip } from '@ottla/rig'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { goBackAndForward } from '../upgrade/going-back.ts'
import { oldBuild } from '../upgrade/old-build.ts'
import { upgradePlatform } from '../upgrade/platform.ts'
import { type OldRelease, oldReleases, upgradeUnderLoad } from '../upgrade/rolling.ts'
import { faults } from './faults.ts'
import { troubleCluster } from './index.ts'
import { problemsOf, reportLines } from './report.ts'
import { endWithParent, isInSandbox, runInSandbox, sandboxObstacle } from './sandbox.ts'
import type { ClusterReport } from './workload.ts'

type Say = (line: string) => void

interface ClusterFlags {
  readonly only?: string[]
  readonly rounds?: number
  readonly seed: number
  readonly hold: number
  readonly loopback?: true
  readonly verbose: boolean
}

export function addClusterCommands(program: Command, say: Say, setExitCode: (code: number) => void): void {
  program
    .command('cluster')
    .description(
      'inject process, network and disk faults into three nodes under acks=all load, and check the results that clients saw',
    )
    .addOption(new Option('--only <fault...>', 'only these faults').choices(faults.map(({ name }) => name)))
    .option('--rounds <count>', 'number of faults to inject; by default, each fault once', wholeNumber)
    .option(
      '--seed <number>',
      'seed for the order, targets and durations of the faults',
      wholeNumber,
      Date.now() % 1_000_000,
    )
    .option('--hold <ms>', 'maximum duration of a fault', wholeNumber, 15_000)
    .option('--loopback', 'do not create namespaces, and skip the faults that need them')
    .option('--verbose', 'print every leader and ISR change', false)
    .action(async (flags: ClusterFlags) => setExitCode(await runCluster(flags, say)))

  program
    .command('upgrade')
    .description('run a rolling upgrade of three nodes under load, from earlier releases built from the git history')
    .option('--from <release...>', 'upgrade from these versions or commits instead of the known releases')
    .action(async ({ from }: { from?: string[] }) => {
      for (const release of from?.map(releaseAt) ?? oldReleases) {
        say(`from ${release.revision}, ${release.description}`)
        const report = await upgradeUnderLoad(await oldBuild(release.revision, say), release, say)
        if (!tell(report, say)) setExitCode(1)
      }
    })

  program
    .command('going-back')
    .description('take one node back to each earlier release and forward again, with and without a tiered topic')
    .action(() => goBackAndForward(say))

  program
    .command('upgrade-platform')
    .description(
      'run a rolling upgrade of nodes, schema registries, Connect workers and a Streams application under load',
    )
    .option('--from <release>', 'upgrade from this version or commit', '535c6d43')
    .action(async ({ from }: { from: string }) => {
      if (!tell(await upgradePlatform(from, say), say)) setExitCode(1)
    })
}

async function runCluster({ only, rounds, seed, hold, loopback, verbose }: ClusterFlags, say: Say): Promise<number> {
  let chosen = faults.filter(({ name }) => only?.includes(name) ?? true)
  const sandboxed = chosen.filter(({ needsSandbox }) => needsSandbox)
  if (isInSandbox()) endWithParent()
  else if (sandboxed.length > 0) {
    const obstacle = loopback ? '--loopback was given' : await sandboxObstacle()
    if (obstacle === undefined) {
      // Build first, because the sandbox has no network access.
      await ottla().prepare({ folder: tmpdir(), ports: [], settings: {} })
      return runInSandbox([...process.argv.slice(2), '--seed', `${seed}`])
    }
    const reason = `${sandboxed.map(({ name }) => name).join(', ')} need namespaces, iproute2 and nftables (${obstacle})`
    if (loopback) say(`left out: ${reason}`)
    else reportSkip(reason)
    chosen = chosen.filter(({ needsSandbox }) => !needsSandbox)
    if (chosen.length === 0) return 1
  }
  say(`seed ${seed}, ${isInSandbox() ? 'a network namespace for each node' : 'on the loopback address'}`)
  const report = await troubleCluster({
    faults: chosen,
    rounds: rounds ?? chosen.length,
    seed,
    holdMsMax: hold,
    verbose,
    say,
  })
  return tell(report, say) ? 0 : 1
}

/** Prints the report and returns whether the run passed. */
function tell(report: ClusterReport, say: Say): boolean {
  for (const line of reportLines(report)) say(line)
  return problemsOf(report).length === 0
}

function releaseAt(revision: string): OldRelease {
  const known = oldReleases.find((release) => revision.startsWith(release.revision))
  return known ?? { revision, description: 'which must have replicas', hasReplicas: true }
}

function wholeNumber(text: string): number {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError('It must be an integer.')
  return Number(text)
}
