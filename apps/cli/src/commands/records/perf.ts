import { Command, Option } from 'commander'
import { accessOptions } from '../../connection/cluster-access.ts'
import { progressOption } from '../../consume/read-options.ts'
import { duration, integerAtLeast, size } from '../../flags/value-parsers.ts'
import { outputOption } from '../../output/format.ts'
import { perfConsume, perfEndToEnd, perfProduce } from '../../perf/run-perf.ts'
import { acksOption, compressionOption, rateOption } from '../../produce/write-options.ts'

/** `ottla perf produce|consume|e2e` */
export function perfCommand(): Command {
  const perf = new Command('perf').description('Measure throughput and latency against a topic.')
  const add = (name: string, description: string, records: string) =>
    accessOptions(perf.command(name).description(description).argument('<topic>'))
      .option('-n, --records <count>', `stop after this many records; ${records}`, integerAtLeast('--records', 1))
      .option('--duration <time>', 'stop after this time, such as 30s', duration('--duration'))
      .addOption(progressOption())
      .addOption(outputOption())
  const sizeOption = () => new Option('--size <bytes>', 'the size of each value').argParser(size('--size')).default(100)

  add('produce', 'Write random records, and measure throughput and latency.', 'defaults to 1000000 without --duration')
    .addOption(sizeOption())
    .addOption(rateOption())
    .addOption(acksOption())
    .addOption(compressionOption())
    .action(perfProduce)
  add('consume', 'Read a topic from the beginning, and measure throughput.', 'defaults to all').action(perfConsume)
  add(
    'e2e',
    'Write one record at a time, and measure how long it takes to reach a consumer.',
    'defaults to 1000 without --duration',
  )
    .addOption(sizeOption())
    .addOption(acksOption().choices(['1', 'all']))
    .action(perfEndToEnd)
  return perf.addHelpText(
    'after',
    `
The records stay in the topic, so use one that no application reads.

Examples:
  ottla perf produce load --duration 30s --size 1KiB -z lz4
  ottla perf consume load
  ottla perf e2e load -o json`,
  )
}
