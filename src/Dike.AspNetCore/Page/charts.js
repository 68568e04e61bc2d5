// The throughput and latency charts. Their colours suit both the light and the dark theme.

function createChart(id, format, emptyMax, lines) {
    const host = byId(id);
    const size = () => ({ width: host.clientWidth, height: 160 });
    const axis = { stroke: "#7b889b", font: "11px Inter, system-ui, sans-serif", grid: { stroke: "#7b889b26", width: 1 }, ticks: { show: false } };
    const series = lines.map((line, index) => ({
        label: line.label,
        stroke: line.colour,
        fill: index === 0 ? line.colour + "1a" : undefined,
        width: 1.5,

        // Occasional calls give samples without neighbours, which no line would show.
        points: { show: true, size: 3, fill: line.colour },
        value: (plot, value, column, hovered) => format(hovered == null ? plot.data[column]?.at(-1) : value),
    }));
    const options = {
        ...size(),
        series: [{}, ...series],
        cursor: { y: false, drag: { x: false } },
        scales: {
            x: { range: (_, first, last) => last == null ? [null, null] : [Math.min(first, last - 30), last] },
            y: { range: (_, min, max) => [0, max * 1.1 || emptyMax] },
        },
        axes: [
            { ...axis, size: 24, space: 90, values: (_, ticks) => ticks.map(formatTime) },
            { ...axis, size: 56, values: (_, ticks) => ticks.map(format) },
        ],
    };
    const columns = samples => ["time", ...lines.map(line => line.field)].map(field => samples.map(sample => sample[field] ?? null));
    const plot = new uPlot(options, columns([]), host);
    new ResizeObserver(() => host.clientWidth > 0 && plot.setSize(size())).observe(host);

    // The first sample has no values, and uPlot would stretch its time axis over years.
    return samples => plot.setData(columns(samples.length > 1 ? samples : []));
}

const drawThroughput = createChart("throughput", formatRate, 10, [
    { field: "entries", label: "Log entries", colour: "#3b7bec" },
    { field: "calls", label: "Calls", colour: "#1fa97a" },
    { field: "errors", label: "Failed or rejected", colour: "#e5534b" },
]);

const drawLatency = createChart("latency", formatDuration, 0.01, [
    { field: "callP50", label: "Call p50", colour: "#3b7bec" },
    { field: "callP99", label: "Call p99", colour: "#9a66ea" },
    { field: "commitP99", label: "Commit p99", colour: "#1fa97a" },
    { field: "fsyncP99", label: "Fsync p99", colour: "#d9930d" },
]);
