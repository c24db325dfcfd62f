import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { hostOf } from '../cluster/network.ts'
import { findManifest, type Manifest, type PodContainer, type PodVolume, type Probe } from './chart.ts'
import { Container, type ContainerSpec, createVolume } from './container.ts'
import type { Hosts } from './hosts.ts'
import { findImage, type Images } from './image.ts'

export type Files = Readonly<Record<string, string>>

/** The resources that Kubernetes provides to the pods of a Helm release. */
export interface PodEnvironment {
  readonly manifests: readonly Manifest[]
  readonly images: Images
  readonly hosts: Hosts
  readonly secrets: Readonly<Record<string, Files>>
  /** The files of the service account volume, and the environment variables that locate the API server. */
  readonly api: { readonly files: Files; readonly env: Files }
}

/**
 * One pod of a StatefulSet or Deployment, run as the kubelet would. Each start gets a new IP address and keeps only the
 * persistent volumes.
 */
export class Pod {
  readonly name: string
  readonly workload: Manifest
  /** The directory of each persistent volume claim. */
  readonly claims: Map<string, string>
  readonly #environment: PodEnvironment
  #container: Container | undefined

  static listAll(environment: PodEnvironment): Pod[] {
    return environment.manifests
      .filter(({ kind }) => kind === 'StatefulSet' || kind === 'Deployment')
      .flatMap((workload) =>
        Array.from({ length: workload.spec.replicas }, (_, ordinal) => new Pod(environment, workload, ordinal)),
      )
  }

  private constructor(environment: PodEnvironment, workload: Manifest, ordinal: number) {
    this.#environment = environment
    this.workload = workload
    this.name = `${workload.metadata.name}-${ordinal}`
    this.claims = new Map(workload.spec.volumeClaimTemplates?.map(({ metadata }) => [metadata.name, createVolume()]))
  }

  get dnsName(): string {
    return this.#qualify(`${this.name}.${this.workload.spec.serviceName ?? 'pod'}`)
  }

  get address(): string {
    return hostOf(this.#container!.spec.place)
  }

  get output(): string {
    return this.#container?.output ?? `${this.name} is not running`
  }

  async start(): Promise<void> {
    const { initContainers, containers, volumes } = this.workload.spec.template.spec
    const place = await this.#environment.hosts.add([this.dnsName, this.name, ...this.#listServiceNames()])
    const directories = new Map(this.claims)
    for (const volume of volumes) directories.set(volume.name, this.#createVolume(volume))
    for (const container of initContainers) await Container.run(this.#specify(container, place, directories))
    this.#container = new Container(this.#specify(containers[0], place, directories))
  }

  async stop(how: 'stop' | 'kill' = 'stop'): Promise<void> {
    const container = this.#container!
    await container[how]()
    this.#container = undefined
    await this.#environment.hosts.remove(container.spec.place)
  }

  async isReady(): Promise<boolean> {
    this.#container!.assertRunning()
    const [{ livenessProbe, readinessProbe }] = this.workload.spec.template.spec.containers
    return (await this.#passes(livenessProbe)) && this.#passes(readinessProbe)
  }

  async #passes({ httpGet, timeoutSeconds }: Probe): Promise<boolean> {
    const { containerPort } = this.workload.spec.template.spec.containers[0].ports.find(
      ({ name }) => name === httpGet.port,
    )!
    const signal = AbortSignal.timeout(timeoutSeconds * 1000)
    // Like the kubelet, treat a connection error as a failed probe.
    return fetch(`http://${this.address}:${containerPort}${httpGet.path}`, { method: 'HEAD', signal }).then(
      ({ ok }) => ok,
      () => false,
    )
  }

  /**
   * Returns the DNS names of the Services that select this pod, including names from their external-dns annotations.
   */
  #listServiceNames(): string[] {
    const labels: Files = {
      ...this.workload.spec.template.metadata.labels,
      'statefulset.kubernetes.io/pod-name': this.name,
    }
    return this.#environment.manifests
      .filter(({ kind }) => kind === 'Service')
      .filter(({ spec }) => Object.entries(spec.selector).every(([label, value]) => labels[label] === value))
      .flatMap(({ metadata }) => [
        this.#qualify(metadata.name),
        metadata.annotations?.['external-dns.alpha.kubernetes.io/hostname'] ?? [],
      ])
      .flat()
  }

  #qualify(name: string): string {
    return `${name}.${this.workload.metadata.namespace}.svc.cluster.local`
  }

  #createVolume(volume: PodVolume): string {
    const directory = createVolume()
    for (const [name, content] of Object.entries(this.#readVolume(volume)))
      writeFileSync(join(directory, name), content)
    return directory
  }

  #readVolume({ configMap, secret, projected }: PodVolume): Files {
    const { manifests, secrets, api } = this.#environment
    if (configMap !== undefined) return findManifest(manifests, 'ConfigMap', configMap.name).data!
    if (projected !== undefined) return api.files
    if (secret === undefined) return {}
    const entries = secrets[secret.secretName]!
    return secret.items ? Object.fromEntries(secret.items.map(({ key, path }) => [path, entries[key]!])) : entries
  }

  #specify(container: PodContainer, place: number, directories: ReadonlyMap<string, string>): ContainerSpec {
    const { images, hosts, api } = this.#environment
    const { runAsUser, runAsGroup } = this.workload.spec.template.spec.securityContext
    const fields: Files = {
      'metadata.name': this.name,
      'spec.nodeName': `machine-of-${this.name}`,
      'status.podIP': hostOf(place),
      'status.hostIP': hostOf(place),
    }
    const variables = (container.env ?? []).map(({ name, value, valueFrom }) => [
      name,
      value ?? fields[valueFrom!.fieldRef.fieldPath],
    ])
    return {
      image: findImage(images, container.image),
      network: hosts.network,
      place,
      hostname: this.name,
      command: container.args,
      user: `${runAsUser}:${runAsGroup}`,
      env: { ...api.env, ...Object.fromEntries(variables) },
      mounts: container.volumeMounts.map(({ name, mountPath, readOnly = false }) => ({
        source: directories.get(name)!,
        target: mountPath,
        readOnly,
      })),
    }
  }
}
