import { BALANCER_STATE, type MetadataImage, type MetadataPublisher } from '@ottla/metadata'
import { once } from '@ottla/platform'
import { balancerReport } from '@ottla/protocol/records'
import type { BalancerLink } from '../api/controller-apis.ts'
import type { Balancer, BalancerOptions } from '../balancer/balancer.ts'

export const loadBalancer = once(() => import('../balancer/balancer.ts'))

export interface BalancerSwitchOptions extends BalancerOptions {
  readonly published: Pick<MetadataPublisher, 'onMoved'>
}

/**
 * Runs the balancer during one term of the active controller, but only while it is enabled, a broker is being drained,
 * or its earlier moves still need cleaning up. A cluster that never uses the balancer never loads its code.
 */
export class BalancerSwitch implements BalancerLink {
  readonly #options: BalancerSwitchOptions
  readonly #unsubscribe: () => void
  #balancer: Balancer | undefined
  #loaded: Awaited<ReturnType<typeof loadBalancer>> | undefined
  #isLoadStarted = false
  #isStopped = false

  constructor(options: BalancerSwitchOptions) {
    this.#options = options
    this.#unsubscribe = options.published.onMoved(() => this.#update())
    this.#update()
  }

  stop(): void {
    this.#isStopped = true
    this.#unsubscribe()
    this.#balancer?.stop()
    this.#balancer = undefined
  }

  readonly onHeartbeat: BalancerLink['onHeartbeat'] = (image, request) => this.#balancer?.onHeartbeat(image, request)

  readonly report: BalancerLink['report'] = (image) => {
    if (this.#balancer !== undefined) return this.#balancer.report(image)
    const { balancerEnable: isEnabled, balancerPaused, balancerDrainBrokers } = this.#options.runner.configIn(image)
    const state = balancerPaused ? 'paused' : this.#isNeeded(image) ? 'planning' : 'off'
    const drains = balancerDrainBrokers.map((id) => ({ brokerId: Number(id), replicaCount: -1, sizeBytes: 0 }))
    return balancerReport.create({ state, isEnabled, drains })
  }

  #isNeeded(image: MetadataImage): boolean {
    const { balancerEnable, balancerDrainBrokers } = this.#options.runner.configIn(image)
    return balancerEnable || balancerDrainBrokers.length > 0 || image.configs.has(BALANCER_STATE.key)
  }

  #update(): void {
    if (this.#isStopped) return
    if (!this.#isNeeded(this.#options.image())) {
      this.#balancer?.stop()
      this.#balancer = undefined
    } else if (this.#loaded === undefined) this.#load()
    else if (this.#balancer === undefined) {
      this.#balancer = new this.#loaded.Balancer(this.#options)
      this.#balancer.start()
    }
  }

  #load(): void {
    if (this.#isLoadStarted) return
    this.#isLoadStarted = true
    loadBalancer().then(
      (loaded) => {
        this.#loaded = loaded
        this.#update()
      },
      (error: unknown) => this.#options.logger.error({ error }, 'the balancer cannot be loaded; restart this node'),
    )
  }
}
