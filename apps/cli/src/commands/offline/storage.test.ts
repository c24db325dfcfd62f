import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { runOttlaOrThrow } from '../../testing/run-ottla.ts'

const COMBINED = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@localhost:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
`

let folder: string
beforeEach(() => {
  folder = temporaryDirectory(onTestFinished)
})

/** Returns the command's output and exit code. */
const storage = (...args: string[]) => runOttlaOrThrow('storage', ...args)

describe('ottla storage', () => {
  it('formats a directory, rejects a second format, and describes the result', async () => {
    const config = join(folder, 'server.properties')
    writeFileSync(config, `${COMBINED}log.dirs=${folder}/data\n`)
    expect(await storage('info', '-c', config)).toMatchObject({ code: 1 })
    const id = (await storage('random-uuid')).out.trim()
    expect(id).toMatch(/^[A-Za-z0-9_][\w-]{21}$/)
    const format = ['format', '--config', config, '--cluster-id', id, '--release-version', '3.9']
    const said = `Formatting metadata directory ${folder}/data with metadata.version 3.9-IV0.\n`
    expect(await storage(...format)).toEqual({ out: said, err: '', code: 0 })
    const again = await storage(...format)
    expect(again.err).toBe(
      `ottla: Log directory ${folder}/data is already formatted. Use --ignore-formatted to ignore this directory and ` +
        'format the others.\n',
    )
    expect(again.code).toBe(1)
    const info = await storage('info', '-c', config)
    expect(info.out).toContain(`Found metadata: {cluster.id=${id}, `)
    expect(info.code).toBe(0)
    const data = { clusterId: id, nodeId: 1 }
    const json = async (...args: string[]) => JSON.parse((await storage(...args, '-o', 'json')).out)
    expect(await json('info', '-c', config)).toEqual({ ...data, directories: [`${folder}/data`], problems: [] })
    expect(await json(...format, '-g')).toEqual({ ...data, release: '3.9-IV0', formatted: [] })
  })

  it('treats --no-initial-controllers and --initial-controllers as separate flags', async () => {
    const config = join(folder, 'server.properties')
    writeFileSync(
      config,
      `process.roles=controller\nnode.id=1\ncontroller.listener.names=C\nlisteners=C://localhost:9093\nlog.dirs=${folder}/data\n`,
    )
    const format = ['format', '-c', config, '-t', 'id']
    expect((await storage(...format)).err).toContain('you must specify one of the following')
    expect((await storage(...format, '-I', 'bad')).err).toContain("'bad' is not id@host:port:directory")
    expect((await storage(...format, '-N')).out).toContain('Formatting metadata directory')
  })

  it.each([
    ['log.retention.hours=one week', 'log.retention.hours', false],
    ['controller.listener.names=QUORUM', 'controller.listener.names', false],
    [
      `config.providers=file
config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
ssl.key.password=\${file:/missing/secrets:key}`,
      '/missing/secrets',
      true,
    ],
  ])(
    'reports a file that the start would reject, and formats only if a secret may come later: %s',
    async (lines, cause, formats) => {
      const config = join(folder, 'server.properties')
      writeFileSync(config, `${COMBINED}log.dirs=${folder}/data\n${lines}\n`)
      expect(await storage('format', '-c', config, '-t', 'id')).toMatchObject({
        code: formats ? 0 : 1,
        err: expect.stringContaining(cause),
      })
      expect(existsSync(join(folder, 'data'))).toBe(formats)
    },
  )

  it('reports invalid input in one line', async () => {
    expect(await storage('format', '-c', join(folder, 'none'), '-t', 'id')).toMatchObject({ code: 1 })
    const { err, code } = await storage('version-mapping', '-r', '9.9')
    expect(err).toMatch(/^ottla: Unknown metadata\.version '9\.9'\. Supported metadata\.version are: .*\n$/)
    expect(code).toBe(1)
    expect((await storage('feature-dependencies', '-f', 'a=1', '-f', 'b=2')).err).toBe('ottla: Unknown feature: a\n')
  })
})
