import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { temporaryDirectory } from '@ottla/platform/testing'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { parseRegistrySettings } from './registry-file.ts'

let folder: string
beforeEach(() => {
  folder = temporaryDirectory(onTestFinished)
})

function read(...lines: string[]) {
  const path = join(folder, 'schema-registry.properties')
  writeFileSync(path, lines.join('\n'))
  return parseRegistrySettings(readSettingsFile(path).entries, path)
}

it("reads Confluent's settings file, including the Kafka credentials", () => {
  const found = read(
    'listeners=http://0.0.0.0:18081',
    'host.name=registry-1.example',
    'kafkastore.bootstrap.servers=SASL_SSL://a.example:9093,SASL_SSL://b.example:9093',
    'kafkastore.topic=schemas',
    'kafkastore.topic.replication.factor=3',
    'kafkastore.security.protocol=SASL_SSL',
    'kafkastore.sasl.mechanism=PLAIN',
    'schema.registry.group.id=registries',
    'leader.eligibility=false',
    'debug=false',
  )
  expect(found).toEqual({
    listen: '0.0.0.0:18081',
    topic: 'schemas',
    replicationFactor: 3,
    group: 'registries',
    advertise: 'registry-1.example:18081',
    isEligible: false,
    client: {
      bootstrapServers: 'a.example:9093,b.example:9093',
      'security.protocol': 'SASL_SSL',
      'sasl.mechanism': 'PLAIN',
    },
    ignored: ['debug'],
  })
})

it('rejects an unsupported listeners value', () => {
  expect(() => read('listeners=http://:8081,https://:8082')).toThrow('is not one address such as http://0.0.0.0:8081')
})

it.each(['fd00::2', '[fd00::2]'])('advertises the IPv6 address %s in brackets', (host) => {
  expect(read(`host.name=${host}`).advertise).toBe('[fd00::2]:8081')
})
