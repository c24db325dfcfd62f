import type { Client } from '@ottla/client'
import { Option } from 'commander'
import { UsageError } from '../errors/user-errors.ts'
import { integerAtLeast } from '../flags/value-parsers.ts'

export function brokerOption(): Option {
  return new Option('--broker <id>', 'only this broker; can be repeated').argParser(
    (text: string, before: number[] = []) => [...before, ...text.split(',').map(integerAtLeast('--broker'))],
  )
}

/** Returns the broker ids given with `--broker`, or the ids of all running brokers. */
export function chosenBrokers(client: Client, named: readonly number[] | undefined): readonly number[] {
  const running = [...client.metadata.brokers.keys()].sort((one, other) => one - other)
  const absent = named?.find((id) => !running.includes(id))
  if (absent !== undefined)
    throw new UsageError(`--broker: ${absent} is not running; the running brokers are: ${running.join(', ')}`)
  return named === undefined ? running : [...new Set(named)]
}
