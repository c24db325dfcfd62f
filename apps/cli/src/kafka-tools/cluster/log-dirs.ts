import { type LogDirectory, succeeded } from '@ottla/client'
import { comparePartitions } from '@ottla/operations'
import { InputError } from '../../errors/report.ts'
import { print } from '../../output/print-text.ts'
import { flagTool } from '../runner/flag-tool.ts'
import { integerOf } from '../runner/flags.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'

export const main = flagTool({
  about: 'Show the log directories of brokers and the sizes of their replicas. The last line is JSON.',
  flags: {
    ...ACCESS_FLAGS,
    describe: 'describe the directories; required',
    'broker-list <ids>': 'only these brokers, separated by commas',
    'topic-list <topics>': 'only these topics, separated by commas',
  },
  async run(flags) {
    flags.exactlyOne(['describe'])
    const listIn = (name: string) => (flags.text(name) ?? '').split(',').filter((item) => item !== '')
    const topics = listIn('topic-list')
    const named = listIn('broker-list').map((id) => integerOf(id, '--broker-list'))
    await withToolClient(accessOf(flags), async ({ admin }) => {
      const all = (await admin.cluster.describe()).brokers.map(({ id }) => id)
      const unknown = named.filter((id) => !all.includes(id))
      if (unknown.length > 0)
        throw new InputError(`ERROR: the cluster has no broker ${unknown}; its brokers are ${all}`)
      const ids = [...new Set(named.length > 0 ? named : all)].sort((left, right) => left - right)
      print('Querying brokers for log directories information')
      const brokers = succeeded(await admin.logDirs.describe(ids)).map(({ brokerId, directories }) => ({
        broker: brokerId,
        logDirs: directories.map((directory) => directoryJson(directory, topics)),
      }))
      print(`Received log directory information from brokers ${ids}`, JSON.stringify({ brokers, version: 1 }))
    })
  },
})

function directoryJson({ path, error, replicas }: LogDirectory, topics: readonly string[]) {
  const partitions = replicas
    .filter(({ topic }) => topics.length === 0 || topics.includes(topic))
    .sort(comparePartitions)
    .map(({ topic, partition, sizeBytes, offsetLag, isFuture }) => ({
      partition: `${topic}-${partition}`,
      size: sizeBytes,
      offsetLag,
      isFuture,
    }))
  const isStorage = error?.errorName === 'KAFKA_STORAGE_ERROR'
  return {
    partitions,
    error: isStorage ? 'org.apache.kafka.common.errors.KafkaStorageException' : (error?.errorName ?? null),
    logDir: path,
  }
}
