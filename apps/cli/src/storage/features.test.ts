import { expect, it } from 'vitest'
import { captured } from '../testing/run-ottla.ts'
import { printFeatureDependencies, printVersionMapping } from './features.ts'

const versionMapping = async (release: { releaseVersion?: string }) =>
  (await captured(() => printVersionMapping({ ...release, output: 'table' }))).out
const featureDependencies = (feature: string[]) => printFeatureDependencies({ feature, output: 'table' })

it("lists the levels of a release like Kafka's tool", async () => {
  expect(await versionMapping({ releaseVersion: '4.0' })).toBe(
    'metadata.version=25 (4.0)\nkraft.version=1\ntransaction.version=2\ngroup.version=1\n' +
      'eligible.leader.replicas.version=0\nshare.version=0\nstreams.version=0\n',
  )
  expect(await versionMapping({})).toMatch(/^metadata\.version=33 \(4\.4-IV2\)\n/)
})

it('shows the dependencies of feature levels', async () => {
  const asked = ['metadata.version=30', 'eligible.leader.replicas.version=1', 'group.version=1']
  expect((await captured(() => featureDependencies(asked))).out).toBe(
    'metadata.version=30 (4.3-IV0) has no dependencies.\n' +
      'eligible.leader.replicas.version=1 requires:\n    metadata.version=23 (4.0-IV1)\n' +
      'group.version=1 has no dependencies.\n',
  )
})

it('rejects an invalid feature or level', async () => {
  await expect(featureDependencies(['foo'])).rejects.toThrow('Invalid feature format: foo')
  await expect(featureDependencies(['foo=1'])).rejects.toThrow('Unknown feature: foo')
  await expect(featureDependencies(['share.version=9'])).rejects.toThrow(
    'Feature level 9 is not supported for feature share.version',
  )
})
