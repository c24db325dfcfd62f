import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { adopt, cacheFolder } from '@ottla/rig'
import { npmInstall } from './published-package.ts'

/** Verdaccio has hundreds of dependencies, so the workspace omits it. */
const VERDACCIO_VERSION = '6.10.4'

/** Verdaccio's own command cannot report a port that the system chose. */
const SERVER = `require('verdaccio').runServer(process.argv[1]).then((server) => {
  server.listen(0, '127.0.0.1', () => process.send(server.address().port))
})`

/** An npm registry on loopback. It has no upstream registry, so it serves only the packages that were published to it. */
export class LocalRegistry {
  readonly url: string
  readonly #child: ChildProcess

  private constructor(url: string, child: ChildProcess) {
    this.url = url
    this.#child = child
  }

  /** Starts a registry with its files in `folder`. `publishers` restricts a package to one user. */
  static async start(folder: string, publishers: Readonly<Record<string, string>>): Promise<LocalRegistry> {
    const installation = await installVerdaccio()
    const rules = Object.entries({ ...publishers, '**': '$authenticated' })
    const config = {
      storage: join(folder, 'storage'),
      auth: { htpasswd: { file: join(folder, 'htpasswd') } },
      uplinks: {},
      packages: Object.fromEntries(rules.map(([name, publish]) => [name, { access: '$all', publish }])),
      max_body_size: '100mb',
      web: { enable: false },
      log: { type: 'stdout', level: 'fatal' },
    }
    const file = join(folder, 'verdaccio.yaml')
    writeFileSync(file, JSON.stringify(config))
    const child = spawn(process.execPath, ['--eval', SERVER, file], {
      cwd: installation,
      env: { PATH: process.env.PATH, HOME: folder },
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    })
    adopt(child)
    const port = await new Promise((resolve, reject) => {
      child.once('message', resolve)
      child.once('exit', (code) => reject(new Error(`Verdaccio exited with ${code} before it listened`)))
    })
    return new LocalRegistry(`http://127.0.0.1:${port}/`, child)
  }

  /** Creates a user, and returns the line of an .npmrc file that logs in as that user. */
  async addUser(name: string): Promise<string> {
    const response = await fetch(`${this.url}-/user/org.couchdb.user:${name}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ name, password: 'only-for-this-test' }),
    })
    if (!response.ok) throw new Error(`the user ${name} was not created: ${await response.text()}`)
    const { token } = (await response.json()) as { token: string }
    return `${this.url.slice('http:'.length)}:_authToken=${token}`
  }

  async stop(): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit')
  }
}

async function installVerdaccio(): Promise<string> {
  const folder = cacheFolder(`verdaccio-${VERDACCIO_VERSION}`)
  const marker = join(folder, 'installed')
  if (!existsSync(marker)) {
    await npmInstall(folder, ['--ignore-scripts', `verdaccio@${VERDACCIO_VERSION}`])
    writeFileSync(marker, '')
  }
  return folder
}
