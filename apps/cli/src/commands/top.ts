import { Command } from 'commander'
import { accessOptions } from '../connection/cluster-access.ts'
import { liveOptions } from '../live/live-options.ts'
import { runTop } from '../live/run-live.ts'
import { outputOption } from '../output/format.ts'

/** `ottla top` */
export function topCommand(): Command {
  const top = new Command('top').description('Show live how fast topics are written, and how far groups lag.')
  return liveOptions(accessOptions(top)).addOption(outputOption()).action(runTop)
}
