import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { type ContainerSpec, createStartScript } from './container.ts'

it('mounts a directory before the volumes inside it, and sets a host name that has an underscore', () => {
  const root = temporaryDirectory(onTestFinished)
  const image = { root, mounts: [], env: {}, entrypoint: [], command: [], workingDirectory: '/' }
  const mounts = ['/data/logs', '/data'].map((target) => ({ source: root, target }))
  const script = createStartScript({ image, hostname: 'kafka_1', mounts } as unknown as ContainerSpec)
  expect(script.match(/(?<='--rbind' .*)\/data[^']*/g)).toEqual(['/data', '/data/logs'])
  expect(script).toContain(`>/proc/sys/kernel/hostname' 'kafka_1'`)
})
