import type { Chart } from '@ottla/console/api'
import uPlot from 'uplot'
import { dateTime } from './figures.ts'

const HEIGHT = 150
const SECONDS_STEPS = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21_600, 43_200, 86_400]
const DAYS_STEPS = [2, 5, 10, 30, 100, 365, 3650, 36_500].map((days) => days * 86_400)

export interface Scale {
  readonly format: (value: number) => string
  /** This file is bundled separately, so it cannot recognize the page's `duration` function. */
  readonly isDuration?: boolean
}

/** A time series on a canvas. It takes its colors from its container's style, so it follows the theme. */
export class Plot {
  readonly #plot: uPlot
  readonly #holder: HTMLElement
  readonly #observer: ResizeObserver
  #shown: readonly unknown[] = []

  constructor(holder: HTMLElement, { format, isDuration }: Scale, onPoint: (index: number | undefined) => void) {
    this.#holder = holder
    const style = getComputedStyle(holder)
    const axis = { stroke: () => style.caretColor, font: `11px ${style.fontFamily}`, ticks: { show: false } }
    const timeLabel = (seconds: number, step: number) =>
      dateTime(seconds * 1000).slice(step >= 86_400 ? 5 : 11, step >= 86_400 ? 10 : step >= 60 ? 16 : 19)
    const options: uPlot.Options = {
      width: holder.clientWidth,
      height: HEIGHT,
      padding: [8, 28, 0, 0],
      legend: { show: false },
      cursor: { y: false, drag: { x: false, y: false }, sync: { key: 'page' }, points: { size: 6 } },
      scales: { y: { range: (_plot, _least, most) => [0, Math.max(most ?? 0, 10) * 1.1] } },
      axes: [
        {
          ...axis,
          size: 24,
          space: 80,
          grid: { show: false },
          values: (_plot, ticks, _axis, _space, step) => ticks.map((at) => timeLabel(at, step)),
        },
        {
          ...axis,
          // A label that is wider than the axis would lose its first digits.
          size: (_plot, labels) =>
            (labels ?? []).map((label) => 14 + 7 * String(label).length).reduce((a, b) => Math.max(a, b), 62),
          space: 26,
          grid: { stroke: () => style.outlineColor, width: 1 },
          values: (_plot, ticks) => ticks.map(format),
          ...(isDuration && { incrs: [...SECONDS_STEPS, ...DAYS_STEPS] }),
        },
      ],
      series: [
        {},
        {
          stroke: () => style.color,
          fill: () => style.color.replace(')', ', 0.1)'),
          width: 1.5,
          points: { show: false },
        },
      ],
      hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
    }
    this.#plot = new uPlot(options, [[], []], holder)
    this.#observer = new ResizeObserver(() => this.#plot.setSize({ width: holder.clientWidth, height: HEIGHT }))
    this.#observer.observe(holder)
  }

  show(times: Chart['times'], values: Chart['first']): void {
    const shown = [values, getComputedStyle(this.#holder).color]
    if (shown.every((part, index) => part === this.#shown[index])) return
    this.#shown = shown
    // A single point would draw no line, and its axis would span years.
    this.#plot.setData(times.length < 2 ? [[], []] : [[...times], [...values]])
  }

  destroy(): void {
    this.#observer.disconnect()
    this.#plot.destroy()
  }
}
