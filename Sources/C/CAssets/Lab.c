#include "CAssets.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

const unsigned char *hearsay_report_style(void) {
    static const unsigned char text[] = {
#embed "../../Lab/Experiments/Report/Assets/report.css"
    , 0};
    return text;
}

const unsigned char *hearsay_report_script(void) {
    static const unsigned char text[] = {
#embed "../../Lab/Experiments/Report/Assets/report.js"
    , 0};
    return text;
}

const unsigned char *hearsay_lab_client(void) {
    static const unsigned char text[] = {
#embed "../../Lab/Experiments/RocketMQ/LabClient.java"
    , 0};
    return text;
}
