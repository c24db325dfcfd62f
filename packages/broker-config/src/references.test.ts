import { ConfigProviders } from '@ottla/platform'
import { expect, it } from 'vitest'
import { applyIncremental } from './alter.ts'
import { parseBrokerConfig } from './parse-broker-config.ts'
import { singleNodeSettings } from './single-node.ts'

const variables: Record<string, string> = { KAFKA_RACK: 'east\n', KAFKA_SECRET: 'hunter2', HOME: '/root' }
const same = (text: string) => text
const sources = { absolutePath: same, realPath: same, readText: same, variable: (name: string) => variables[name] }

function parse(settings: Record<string, string>) {
  const overrides = {
    'config.providers': 'env,vault',
    'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    'config.providers.env.param.allowlist.pattern': 'KAFKA_.*',
    'config.providers.vault.class': 'com.example.VaultProvider',
    ...settings,
  }
  return parseBrokerConfig(singleNodeSettings, {
    overrides: new Map(Object.entries(overrides)),
    providersOf: (texts) => new ConfigProviders(texts, sources),
  })
}

it('resolves references on the allow-list, and names a reference that it cannot resolve', () => {
  expect(parse({ 'broker.rack': `\${env:KAFKA_RACK}` }).config?.brokerRack).toBe('east')
  expect(parse({ 'broker.rack': `\${env:HOME}` }).problems).toEqual([
    expect.stringMatching(/^broker.rack: .*not allow/),
  ])
  expect(parse({ 'broker.rack': `\${vault:a}` }).problems).toEqual([
    expect.stringContaining('com.example.VaultProvider'),
  ])
})

it('redacts a resolved value in an error message (CVE-2019-12399)', () => {
  const [problem] = parse({ 'num.partitions': `1\${env:KAFKA_SECRET}` }).problems
  expect(problem).toContain('num.partitions=1[redacted]')
})

it('rejects a reference in a setting that is altered over the network (CVE-2024-31141)', () => {
  const target = { scope: 'broker', broker: parse({}).config!, current: new Map() } as const
  const change = { name: 'listener.name.plaintext.ssl.keystore.location', operation: 0, value: `\${env:KAFKA_SECRET}` }
  expect(applyIncremental(target, [change])).toMatchObject({ errorName: 'INVALID_REQUEST' })
})
