// The catalogue of faults as plain data, for `chaos faults`, the HTTP API and the generated page of the docs.

import {
  type AnyFaultKind,
  faultKinds,
  isLiveOnly,
  type ParamRange,
  whySimulationOnly,
} from '@actorlog/chaos/faults'

/** One kind of fault. */
export interface KindInfo extends Pick<AnyFaultKind, 'id' | 'family' | 'summary' | 'aims'> {
  readonly kind: string
  /** What it may destroy. */
  readonly budget: AnyFaultKind['budget']
  readonly worksIn: readonly ('live' | 'simulation')[]
  /** Why a live cluster cannot have it. */
  readonly reason?: string
  readonly params: Readonly<Record<string, ParamRange & { readonly isOptional?: true }>>
}

/** All kinds, by family. */
export function catalogue(): KindInfo[] {
  return faultKinds.map((kind) => {
    const { id, name, family, summary, aims, budget, params, optionalParams = {} } = kind
    const reason = whySimulationOnly(kind)
    const optional = Object.entries(optionalParams).map(([name, range]) => [
      name,
      { ...range, isOptional: true },
    ])
    return {
      ...{ kind: name, id, family, summary, aims, budget },
      worksIn: isLiveOnly(kind)
        ? ['live']
        : reason === undefined
          ? ['live', 'simulation']
          : ['simulation'],
      ...(reason === undefined ? {} : { reason }),
      params: { ...params, ...Object.fromEntries(optional) },
    }
  })
}

/** Each parameter with the values that are drawn for it: `ms 1..5000`. */
export function paramWords({ params }: KindInfo): string[] {
  return Object.entries(params).map(([name, range]) => {
    if (range.isOptional) return `${name} (optional)`
    if (range.type === 'flag') return `${name} true/false`
    if (range.type === 'number') return `${name} ${range.min}..${range.max}`
    return `${name} ${range.of.join('/')}${range.also === undefined ? '' : '/...'}`
  })
}
