import { Command } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { liveOptions } from '../../live/live-options.ts'
import { runTop } from '../../live/run-live.ts'
import { outputOption } from '../../output/format.ts'

/** `ottla top` */
export function topCommand(): Command {
  const top = new Command('top').description('Watch the write rates of topics and the lag of groups.')
  return liveOptions(accessOptions(top)).addOption(outputOption()).action(runTop)
}
