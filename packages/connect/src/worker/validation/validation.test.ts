import { World } from '@ottla/platform/simulated'
import { expect, onTestFinished, test, vi } from 'vitest'
import { fileStreamSink } from '../../connectors/file-stream.ts'
import { type WorkerParts, workerBase } from '../worker-parts.ts'
import { validateConnector } from './validation.ts'

const reference = `\${env:DB_PASSWORD}`
const properties = {
  'config.providers': 'env',
  'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
  'config.providers.env.param.allowlist.pattern': 'DB_.*',
}
const sink = {
  ...fileStreamSink,
  validate: async ({ file }: { file?: string | undefined }) => (file ? { file: `no ${file.split(',')[0]}` } : {}),
}

test.each([
  { transforms: 't', 'transforms.t.type': 'Cast$Value', 'transforms.t.spec': reference },
  { file: reference },
])('an error shows no part of a value from a config provider: %j', async (settings) => {
  vi.stubEnv('DB_PASSWORD', 'Hunter2,more')
  onTestFinished(() => void vi.unstubAllEnvs())
  const parts = workerBase({ properties, plugins: [sink] }, new World(1).node('worker').platform) as WorkerParts
  const response = await validateConnector(parts, {
    name: 'c',
    'connector.class': 'FileStreamSink',
    topics: 'in',
    ...settings,
  })
  expect(JSON.stringify(response)).not.toMatch(/hunter2/i)
  expect(response.configs.flatMap(({ value }) => value.errors)).toEqual([expect.stringContaining(reference)])
})
