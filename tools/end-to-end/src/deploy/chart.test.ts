// @module-tag end-to-end
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { listenLocally } from '@ottla/platform/testing'
import { runProgram, workspaceFolder } from '@ottla/rig'
import { describe, expect, onTestFinished, test } from 'vitest'
import { CHART, EXAMPLES, findManifest, renderChart, valuesFlag } from './chart.ts'
import { isInstalled, runTool } from './run-tool.ts'

describe.skipIf(!isInstalled('helm'))('the chart (needs helm)', () => {
  test('passes helm lint with each example', async () => {
    for (const example of EXAMPLES) {
      expect(await runTool('helm', ['lint', '--strict', CHART, valuesFlag(example)])).toContain('0 chart(s) failed')
    }
  })

  test('accepts the value that a parent chart uses as its condition', async () => {
    expect(await renderChart('combined', 'enabled=true')).toEqual(await renderChart('combined'))
  })

  test('gives separate controllers their own IDs, and renders large numbers without an exponent', async () => {
    const manifests = await renderChart('separate', 'brokers.config.min\\.insync\\.replicas=1')
    const broker = findManifest(manifests, 'ConfigMap', 'ottla-broker').data!
    const controller = findManifest(manifests, 'ConfigMap', 'ottla-controller').data!
    expect(broker['controller.properties']).toBeUndefined()
    expect(broker['app.properties']!.split('\n')).toEqual(
      expect.arrayContaining(['process.roles=broker', 'log.retention.ms=604800000', 'min.insync.replicas=1']),
    )
    expect(controller['controller.properties']).toMatch(/^node\.id=%\{ordinal:9000\}$/m)
    expect(controller['controller.properties']).toMatch(/^controller\.quorum\.voters=9000@ottla-controller-0\./m)
  })

  test('restarts the brokers for a changed setting, but not to add a broker', async () => {
    const [before, scaled, changed] = await Promise.all(
      ['brokers.replicas=3', 'brokers.replicas=5', 'config.num\\.partitions=2'].map(
        async (override) =>
          findManifest(await renderChart('combined', override), 'StatefulSet', 'ottla-broker').spec.template,
      ),
    )
    expect(scaled).toEqual(before)
    expect(changed).not.toEqual(before)
  })

  test('connects the brokers and each companion to all those that it can call', async () => {
    const manifests = await renderChart('secured', 'sql.enabled=true')
    const called = ['broker', 'connect', 'rest-proxy', 'sql', 'console'].map((name) => {
      const settings = findManifest(manifests, 'ConfigMap', `ottla-${name}`).data!['app.properties']!
      return [...new Set(settings.match(/(?<=http:\/\/ottla-)[\w-]+/g))].sort().join()
    })
    expect(called).toEqual([
      'schema-registry',
      'schema-registry',
      'schema-registry',
      'connect,schema-registry',
      'connect,schema-registry,sql',
    ])
  })

  test('lets nodes accept a second login during a rotation', async () => {
    const { data } = findManifest(await renderChart('secured', 'sasl.otherNodeUser=next'), 'ConfigMap', 'ottla-broker')
    const login = 'username="node" password=%{password:node} "user_node"=%{password:node} "user_next"=%{password:next};'
    expect(data!['app.properties']!.split('\n').filter((line) => line.endsWith(login))).toHaveLength(2)
    expect(data!['app.properties']).toContain('super.users=User:node;User:next;')
  })

  test('rejects a cluster id that differs from the installed one', async () => {
    const id = 'dGVzdC1jbHVzdGVyLTAwMQ'
    const installed = findManifest(await renderChart('combined', `clusterId=${id}`), 'StatefulSet', 'ottla-broker')
    const responses: Record<string, object> = {
      '/version': { major: '1', minor: '34', gitVersion: 'v1.34.0' },
      '/api': { versions: ['v1'] },
      '/apis': {
        groups: ['apps', 'policy'].map((name) => ({ name, versions: [{ groupVersion: `${name}/v1`, version: 'v1' }] })),
      },
      '/apis/apps/v1/namespaces/kafka/statefulsets/ottla-broker': installed,
    }
    const kinds = {
      '/api/v1': ['Service', 'ConfigMap'],
      '/apis/apps/v1': ['StatefulSet'],
      '/apis/policy/v1': ['PodDisruptionBudget'],
    }
    for (const [path, names] of Object.entries(kinds))
      responses[path] = { resources: names.map((kind) => ({ kind, name: `${kind.toLowerCase()}s`, namespaced: true })) }
    const server = createServer(({ url }, response) => {
      const body = responses[url!.split('?')[0]!]
      response.writeHead(body ? 200 : 404, { 'content-type': 'application/json' }).end(JSON.stringify(body))
    })
    onTestFinished(() => server.close().closeAllConnections())
    const cluster = [
      '--kubeconfig=/dev/null',
      `--kube-apiserver=http://127.0.0.1:${await listenLocally(server)}`,
      '--namespace=kafka',
    ]
    const flags = ['--dry-run=server', '--disable-openapi-validation', '--take-ownership', valuesFlag('combined')]
    const render = (clusterId: string) =>
      runTool('helm', ['template', 'ottla', CHART, ...cluster, ...flags, `--set=clusterId=${clusterId}`])
    expect(await render(id)).toContain(id)
    await expect(render('')).rejects.toThrow(`cannot change after the installation: set clusterId=${id}`)
  })

  test('gives a companion only the CA certificate and its own password', async () => {
    const { volumes } = findManifest(await renderChart('secured'), 'Deployment', 'ottla-connect').spec.template.spec
    expect(volumes.flatMap(({ secret }) => (secret ? [secret.items?.map(({ key }) => key)] : []))).toEqual([
      ['ca.crt'],
      ['connect'],
    ])
  })

  test('gives pods a service account and envFrom, and lets that account read the racks', async () => {
    const manifests = await renderChart(
      'separate',
      'brokers.serviceAccountName=s3,brokers.envFrom[0].secretRef.name=keys,connect.enabled=true,connect.serviceAccountName=sink',
    )
    const envFrom = [{ secretRef: { name: 'keys' } }]
    expect(findManifest(manifests, 'StatefulSet', 'ottla-broker').spec.template.spec).toMatchObject({
      serviceAccountName: 's3',
      initContainers: [{ envFrom }],
      containers: [{ envFrom }],
    })
    expect(findManifest(manifests, 'Deployment', 'ottla-connect').spec.template.spec).toMatchObject({
      serviceAccountName: 'sink',
    })
    expect(manifests.filter(({ kind }) => /^(ServiceAccount|ClusterRoleBinding)$/.test(kind))).toMatchObject([
      { subjects: [{ name: 's3' }] },
    ])
  })

  test.each([
    [0, 1],
    [10, 3],
    [12, 4],
  ])('turns minReadySeconds=%i into %i successful probes', async (seconds, successThreshold) => {
    const manifests = await renderChart('combined', `brokers.minReadySeconds=${seconds}`)
    const [container] = findManifest(manifests, 'StatefulSet', 'ottla-broker').spec.template.spec.containers
    expect(container.readinessProbe).toMatchObject({ periodSeconds: 5, successThreshold })
  })

  test.each([
    ['image.repository=', 'image.repository is required'],
    ['brokers.replicas=1', 'must not be greater than brokers.replicas'],
    ['brokers.replica=5', 'replica'],
    ['brokers.storage.size=20GB', 'size'],
    ['sasl.superUsers={ann}', 'needs sasl.secretName'],
    ['external.enabled=true,external.firstNodePort=32766', 'between 30000 and 32767'],
    ['external.enabled=true,external.loadBalancerSourceRanges={203.0.113.0/24}', 'needs external.type=LoadBalancer'],
    ['tls.clientAuth=required', 'need tls.secretName'],
    ['tls.secretName=a,tls.clientAuth=required,connect.enabled=true', 'connect needs a certificate'],
    ['external.enabled=true,external.type=LoadBalancer,external.host=kafka', 'must contain %{ordinal}'],
  ])('rejects %s', async (override, message) => {
    await expect(renderChart('combined', override)).rejects.toThrow(
      new RegExp(`failed:[^]*${message.replace('{', '\\{')}`),
    )
  })

  // kubernetes-validate comes from PyPI and has the schemas of Kubernetes, but not those of the Prometheus Operator.
  test.skipIf(!isInstalled('kubernetes-validate'))(
    'renders valid objects (needs kubernetes-validate)',
    async () => {
      const manifests = (await Promise.all(EXAMPLES.map((example) => renderChart(example)))).flat()
      const builtIn = manifests.filter(({ kind }) => kind !== 'ServiceMonitor')
      const file = join(createDirectory(), 'all.yaml')
      writeFileSync(file, builtIn.map((manifest) => JSON.stringify(manifest)).join('\n---\n'))
      const output = await runTool('kubernetes-validate', ['--strict', file])
      expect(output.match(/^INFO .* passed /gm)).toHaveLength(builtIn.length)
    },
    120_000,
  )
})

describe('the init container', () => {
  async function prepare(template: string, users: Record<string, string>) {
    const directory = createDirectory()
    mkdirSync(join(directory, 'sasl/..data'), { recursive: true })
    for (const [user, password] of Object.entries(users)) writeFileSync(join(directory, 'sasl', user), password)
    writeFileSync(join(directory, 'app.properties'), template)
    const output = createDirectory()
    const script = join(workspaceFolder(), CHART, 'files/prepare.mjs')
    const env = { POD_NAME: 'ottla-broker-12', HOST_IP: '2001:db8::1' }
    const { code, stderr } = await runProgram(process.execPath, [script, directory, directory, output], { env })
    return code === 0 ? readFileSync(join(output, 'app.properties'), 'utf8') : `exit ${code}: ${stderr}`
  }

  test('fills in the placeholders, and escapes passwords for JAAS and the properties file', async () => {
    const template = 'a=%{ordinal:9000} %{hostIp} %{other}\nb=%{plainUsers}'
    expect(await prepare(template, { ann: 'x"%{pod}\n' })).toBe(
      'a=9012 [2001:db8::1] %{other}\nb="user_ann"="x\\\\"%{pod}"',
    )
  })

  test('names a user whose password is missing or empty', async () => {
    expect(await prepare('%{password:node}', {})).toMatch(/^exit 1: .* no entry for the user "node"/)
    expect(await prepare('%{password:node}', { node: '\n' })).toMatch(/^exit 1: .* password of "node" must be one line/)
  })
})

function createDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'ottla-chart-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}
