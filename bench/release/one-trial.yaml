question: How long does one trial take beyond its load?
shop: { stage: 5 }
load: { rate: 50, duration: 10s }
