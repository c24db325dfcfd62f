import { chmodSync, mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { CLIENTS, type Network } from '../cluster/network.ts'
import { Container, createVolume } from './container.ts'
import type { Image } from './image.ts'
import { runTool } from './run-tool.ts'

/** On a system with a merged /usr, these are links into it. */
const MERGED = ['bin', 'sbin', 'lib', 'lib64']

/**
 * Returns a copy of an image that one container may change, as under a container engine. A stand-in from the workspace
 * also gets the layout that the Dockerfile's scripts create.
 */
export async function createWritableImage(image: Image, network: Network): Promise<Image> {
  const root = createVolume()
  const isBuilt = image.user !== undefined
  if (isBuilt) await mountOverlay(image.root, root)
  else await copyStandIn(image.root, root)
  mkdirSync(join(root, 'dev'), { recursive: true })
  rmSync(join(root, 'dev/fd'), { force: true })
  symlinkSync('/proc/self/fd', join(root, 'dev/fd'))
  if (isBuilt) return { ...image, root, isWritable: true }

  const isBroker = image.command[0] === 'ottla-broker'
  const alternatives = { source: '/etc/alternatives', target: '/etc/alternatives', readOnly: true }
  const copy = {
    ...image,
    root,
    isWritable: true,
    mounts: [...image.mounts.filter(({ target }) => target.startsWith('/opt/')), alternatives],
    env: { ...image.env, PATH: `${image.env.PATH}:/usr/local/bin`, ...(isBroker && { KAFKA_HOME: '/opt/kafka' }) },
  }
  const scripts = ['runtime-layout.sh', ...(isBroker ? ['kafka-layout.sh 0'] : [])]
  const command = ['sh', '-ec', scripts.map((script) => `sh /opt/source/deploy/image/${script}`).join('\n')]
  await Container.run({ image: copy, network, place: CLIENTS, hostname: 'build', command })
  return isBroker ? { ...copy, workingDirectory: '/opt/kafka' } : copy
}

async function copyStandIn(from: string, root: string): Promise<void> {
  for (const name of ['usr', 'opt', 'etc', 'tmp']) mkdirSync(join(root, name))
  for (const name of MERGED) symlinkSync(`usr/${name}`, join(root, name))
  await runTool('cp', ['-a', join(from, 'opt/bin'), join(root, 'opt')])
  writeFileSync(join(root, 'etc/nsswitch.conf'), 'hosts: files\n')
  // The machine's directories may belong to a user that the namespace lacks. The upper layer's own take their place.
  await mountOverlay('/usr', join(root, 'usr'), ['bin', 'sbin', 'local/bin'])
}

async function mountOverlay(lower: string, target: string, ownDirectories: readonly string[] = []): Promise<void> {
  const upper = createVolume()
  chmodSync(upper, 0o755)
  for (const name of ownDirectories) mkdirSync(join(upper, name), { recursive: true })
  const work = createVolume()
  const options = `lowerdir=${lower},upperdir=${upper},workdir=${work}`
  await runTool('mount', ['-t', 'overlay', 'overlay', '-o', options, target])
  // The kernel creates this directory with mode 0, so an ordinary user could not remove it afterwards.
  chmodSync(join(work, 'work'), 0o700)
}
